causes:
- breaks: outside tunnels
  certainty: direct evidence
  findings:
  - underlay.link.filter@gw1#eth2
  lost_by_ports:
    outside tunnels: 1f2cb945 34b26d47 7c3c4f8a 9809f1ef
  symptoms:
    underlay.neigh.peers: compute1
    underlay.ping.peer: compute1 gw1
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: broken on gw1
  tunnels: broken on gw1
not_checked:
  fleet:
    topology: sync
notes: agent.flows.replayed overlay.tunnel.tested
outcome: faults
vms:
  affected: 4
warnings:
- api.auth@controller
- underlay.packets.discarded@compute1#IpOutDiscards
