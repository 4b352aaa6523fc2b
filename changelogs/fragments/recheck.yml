---
major_changes:
  - The ``recheck`` playbook queries only the affected hosts, and shows what is fixed and what is left.
bugfixes:
  - Tunnel packets are no longer reported as lost between hosts in a merged record that were queried at different times.
