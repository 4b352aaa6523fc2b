causes:
- breaks: outside tunnels
  certainty: direct evidence
  findings:
  - underlay.link.admin_up@compute1#eth2
  lost_by_ports:
    outside tunnels: 7c3c4f8a 9809f1ef
  quotes: agent.log.errors underlay.kernel.log
  symptoms:
    underlay.addr.tunnel_ip: compute1
    underlay.link.oper_up: compute1
    underlay.neigh.peers: gw1
    underlay.ping.peer: compute1 gw1
    underlay.route.peers: compute1
- breaks: connections outside
  certainty: direct evidence
  findings:
  - topology.translation@
  lost_by_ports:
    connections outside: 1f2cb945 7c3c4f8a
exit_code: 2
functions:
  changes: not_tested
  connections: broken
  dhcp: not_tested
  metadata: not_offered
  outside: broken on compute1
  tunnels: broken on compute1
gaps: 1
not_checked:
  fleet:
    topology: promises sync
notes: agent.flows.replayed overlay.tunnel.tested
outcome: faults
vms:
  affected: 3
  fine: 1
warnings:
- api.auth@controller
