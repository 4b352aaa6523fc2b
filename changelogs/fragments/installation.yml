---
minor_changes:
  - The message about missing Python packages gives the command for pip, uv, pipx or a distribution's Python, whichever runs Ansible.
  - The manual covers offline installation, jump hosts, permissions, credentials, load, upgrades, the size of records, and slow VMs.
  - The command ``make docs`` no longer installs the linters and test tools.
  - The command ``make demo-real`` lists a dozen recordings, and ``ARGS=--all`` lists all of them.
