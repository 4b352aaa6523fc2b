causes:
- breaks: outside tunnels
  certainty: direct evidence
  findings:
  - underlay.link.standalone@compute1#bond0
  lost_by_ports:
    outside tunnels: 7c3c4f8a 9809f1ef
  symptoms:
    overlay.tunnel.delivery: compute1 gw1
    underlay.neigh.peers: compute1
    underlay.ping.peer: compute1 gw1
exit_code: 2
functions:
  changes: not_tested
  connections: unknown on compute1
  dhcp: not_tested
  metadata: not_offered
  outside: broken on compute1
  tunnels: broken on compute1
gaps: 3
not_checked:
  compute1:
    underlay: link.drops link.errors
  compute1 gw1:
    overlay: tunnel.balance
  fleet:
    topology: sync
notes: agent.flows.replayed
outcome: faults
vms:
  affected: 2
  fine: 2
warnings:
- api.auth@controller
