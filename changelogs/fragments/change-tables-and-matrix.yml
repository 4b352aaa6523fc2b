---
minor_changes:
  - The playbook ``compare`` shows one entry for each change, with a table of who lost or gained what. ``comparison.json`` has the rows as ``blocks``.
  - The matrix page opens on a matrix of VMs or projects, with the exposure to the internet beside it. The ad hoc command prints that exposure.
