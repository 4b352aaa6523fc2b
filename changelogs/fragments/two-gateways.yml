---
minor_changes:
  - The simulation knows stateful port groups, so ``troubleshoot``, ``trace``, ``locate`` and ``compare`` find an uplink that is outside its group.
  - The new checks ``bgp.uplink.delivery`` and ``overlay.flow_state.delivery`` find a gateway that loses traffic, and lost flow state.
  - The connectivity test uses every uplink, and the tunnel from every host to every gateway.
  - Traffic that points at a loss without proving it is sampled again. If that decides nothing, the run is incomplete.
bugfixes:
  - New connections and external connectivity are only "seen working" if a connection got a reply.
  - A broken tunnel to a gateway no longer counts the VMs of other hosts as affected.
  - ZooKeeper's latency is measured. Its average since the start made a restarted server look slow.
  - Cassandra is needed for new connections only if agents write flow state to it, and a stopped ring is one cause.
  - Proofs for ZooKeeper no longer need ``nc``, and printed commands keep the ``become`` of a play.
  - A read of NSDB in a busy cloud could end one pass early, and lack the newest rules.
