---
minor_changes:
  - The playbook ``list_checks`` lists the checks, or shows one with its thresholds, proof and fix.
  - The option ``midonet_checks`` runs only some checks, by ID or pattern. The verdict says that the run is partial.
  - With the strategy ``free`` or ``host_pinned``, a role refuses in its first task, and an ``*_info`` task still prints a single table.
  - The manual lists the checks in a table, and describes them on a page for each role.
bugfixes:
  - With ``midonet_layers``, tags or a single role, a cause that another layer could explain is marked ``possible``.
  - A replay of ``locate`` or ``trace`` uses the recorded states of VMs, and no replay queries Nova for their present state.
