---
minor_changes:
  - merge - tunnels between hosts from different records are reported as not checked if they were not probed.
