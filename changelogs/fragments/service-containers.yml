---
minor_changes:
  - The module ``topology_info`` lists the service containers of MidoNet 5.x, with their host and status.
