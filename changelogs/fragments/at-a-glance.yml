---
minor_changes:
  - A cause has a short title with names or short IDs. Logs, history and VMs are in ``details``, and the former title is in ``description``.
  - trace and locate print their answer once, and the path in short. ``-v`` and the report have every step.
  - The quiet callback prints task results from ``-vv`` on.
  - compare prints only statements that hold for all that they name, and its trace commands name the record.
  - A run with an OpenStack login queries Nova for the names of affected VMs that no host has named.
