---
minor_changes:
  - On ``gateway`` hosts without a MidoNet agent, the host's own FRR or Quagga sessions are checked in all VRFs.
  - Reports for fleets without MidoNet no longer mention it.
  - If both ends of a BGP session are in the inventory, a stopped daemon or wrong AS number at one end explains the failure at both.
  - The collector's commands no longer appear in the ``vtysh`` and ``nodetool`` histories.
