causes:
- certainty: inferred
  findings:
  - connectivity.tunnel.delivery@compute1>compute2
  - connectivity.tunnel.delivery@gw1>compute2
  grouped_by: host
  only_capacity: true
exit_code: 2
functions:
  changes: seen_working on compute1 compute2 gw1
  connections: seen_working on compute1 compute2 gw1
  dhcp: seen_working on compute1 compute2 gw1
  metadata: not_offered
  outside: not_offered
  tunnels: not_tested
not_checked:
  fleet:
    topology: load_balancers
  nsdb1:
    underlay: time.offset
notes: agent.packets.processed connectivity.times
outcome: faults
waived:
- agent.log.errors@compute1
- agent.log.errors@compute2
- agent.log.errors@gw1
- underlay.time.synced@compute1
- underlay.time.synced@compute2
- underlay.time.synced@gw1
- underlay.time.synced@nsdb1
waived_causes:
- certainty: inferred
  findings:
  - underlay.time.synced@compute1
  - underlay.time.synced@compute2
  - underlay.time.synced@gw1
  - underlay.time.synced@nsdb1
  grouped_by: fleet
warnings:
- api.auth@nsdb1
