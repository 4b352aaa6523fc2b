causes:
- breaks: outside
  certainty: inferred
  findings:
  - connectivity.gateway.uplink@gw2#eth1
  lost_by_ports:
    outside: 4b593387 9941e421 a82677da c25d40f7
  symptoms:
    connectivity.gateway.outside: compute1
exit_code: 2
functions:
  changes: seen_working on compute1 gw1 gw2
  connections: seen_working on compute1 gw1 gw2
  dhcp: seen_working on compute1 gw1 gw2
  metadata: not_offered
  outside: broken on gw2
  tunnels: seen_working on compute1 gw1 gw2
gaps: 1
not_checked:
  fleet:
    topology: sync
  gw2:
    bgp: uplink.delivery
notes: agent.flows.replayed connectivity.gateway.paths connectivity.times
outcome: faults
vms:
  affected: 4
warnings:
- api.auth@controller
