---
minor_changes:
  - "``troubleshoot`` and ``smoke`` run each layer's role on its groups, and ``docs/guide.md`` maps the Troubleshooting Guide to the checks."
  - The collection is installed from its tarball; it is not on Ansible Galaxy.
