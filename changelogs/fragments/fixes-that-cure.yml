---
minor_changes:
  - >-
    More fixes are complete commands: an accept rule for the chain that blocks the traffic (iptables or nftables, limited to the senders'
    networks), a blackhole route to one address, a port that is not plugged in, and the API's service by the name that it has on the host.
  - A fix that interrupts traffic or deletes something says so, and its command is never broken across lines.
  - Proofs are for the host's generation of MidoNet, run on both hosts of a duplicate or a tunnel, and use vtysh for BGP.
  - "``make try-fixes`` runs each printed proof and fix on the faults of the lab."
bugfixes:
  - A wrong peer AS under Quagga 0.99.22 was reported as a closed port 179.
  - The fix for a dead bgpd said that the agent restarts it, which an agent of 2015.06 never does.
  - Tomcat's ordinary messages at shutdown were quoted as the reason for its end.
  - The fix for a misspelt binding now names the tap that was meant.
  - "``recheck`` did not report a missing datapath, a misspelt binding or a route to a tunnel peer as fixed, because the fix renames or removes the subject."
  - A warning that healthy services log too, such as ZooKeeper's broken connection to a stopped peer, is no longer quoted as the reason for a stop.
  - No command is offered any more that lowers an interface's MTU or opens the tunnel port to everybody.
