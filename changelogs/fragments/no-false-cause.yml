---
bugfixes:
  - troubleshoot, merge, trace - flows that end between the samples, and hosts that were sampled at different times, no longer look like lost packets.
  - troubleshoot - ``overlay.tunnel.traffic`` is skipped for an idle tunnel port, instead of passing.
  - troubleshoot - a process that has the class of an agent or server among its arguments is no longer counted as one.
  - troubleshoot - kernel messages about another datapath, such as ``ovs-system``, or about its ports, are no longer faults of MidoNet's.
  - troubleshoot - the screen lists a recent change to the topology only if it touches a cause. The reports keep the whole list.
  - troubleshoot - a ZooKeeper server that accepts only TLS is no longer reported as unresponsive.
minor_changes:
  - troubleshoot - ``zookeeper.access`` reports a server that requires authentication which no client has. The topology is read from another server.
