---
major_changes:
  - The playbook ``locate`` finds a virtual machine by address, floating address, MAC address, port, tap or name.
  - The playbook ``trace`` follows the traffic between two virtual machines hop by hop, in both directions, and shows where it is lost.
minor_changes:
  - >-
    ``trace`` has opt-in tools that undo themselves even when the run is killed: ``midonet_probe``, ``midonet_capture``, ``midonet_mm_trace`` and
    ``midonet_debug_minutes``. It draws the path in ``trace.html``.
  - The check ``topology.sync`` compares Neutron with MidoNet where an API host has OpenStack credentials.
  - The checks ``overlay.flow.output_port`` and ``overlay.flow.drops`` report flows that lead to missing ports or drop traffic.
