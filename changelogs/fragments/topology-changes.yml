---
major_changes:
  - The whole virtual topology is read from ZooKeeper, in seconds, without the API or a password.
  - A cause in the topology and the deciding step of ``trace`` say when the object last changed and, in MidoNet 5, whether Neutron or
    MidoNet's own API wrote it. The report lists the last hour's changes.
minor_changes:
  - The new check ``topology.nodes`` names malformed nodes in ZooKeeper, and chains and routers that list an object that does not exist.
  - Packets to floating IPs of MidoNet 2015.06 are simulated, because ZooKeeper has the targets that its API hides.
breaking_changes:
  - A run that could not read the whole topology is incomplete, where it was healthy.
  - In the rules of ``topology_info``, flags such as ``return_flow`` are false and not null when unset, and only NAT rules have an ``action``.
