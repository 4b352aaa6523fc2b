causes:
- breaks: connections
  certainty: inferred
  findings:
  - underlay.packets.discarded@compute1
  lost_by_ports:
    connections: 7c3c4f8a
  symptoms:
    underlay.ping.peer: compute1
exit_code: 2
functions:
  changes: not_tested
  connections: broken on compute1
  dhcp: not_tested
  metadata: not_offered
  outside: seen_working on gw1
  tunnels: seen_working on compute1 gw1
not_checked:
  fleet:
    topology: sync
notes: agent.flows.replayed
outcome: faults
vms:
  affected: 1
  fine: 3
warnings:
- api.auth@controller
