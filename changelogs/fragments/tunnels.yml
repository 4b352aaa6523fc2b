---
bugfixes:
  - troubleshoot - ``overlay.tunnel.large`` no longer reports lost packets when large and small ones share a flow on the receiving host.
minor_changes:
  - >-
    troubleshoot - lost tunnel packets are a fault even if pings pass, and idle tunnels are counted as not tested. This runs ``mm-dpctl`` once more per
    round, except on hosts with more than 100,000 flows.
  - datapath_info - returns ``tunnels``, the traffic to and from each tunnel peer.
  - troubleshoot - up to eight hosts test the path to each ZooKeeper, Cassandra and API server for loss, delay and MTU problems.
  - troubleshoot - unanswered pings are not a fault if a firewall drops or limits them, or if tunnel packets arrive.
