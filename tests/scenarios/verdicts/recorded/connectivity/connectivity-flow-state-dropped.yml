causes:
- breaks: outside
  certainty: inferred
  findings:
  - connectivity.filter.replies@gw1>compute1
  - connectivity.filter.replies@gw1>compute2
  grouped_by: host
exit_code: 2
functions:
  changes: seen_working on compute1 compute2 gw1
  connections: seen_working on compute1 compute2
  dhcp: seen_working on compute1 compute2 gw1
  metadata: not_offered
  outside: broken on gw1
  tunnels: seen_working on compute1 compute2 gw1
not_checked:
  fleet:
    topology: load_balancers
  nsdb1:
    underlay: time.offset
notes: connectivity.times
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
- underlay.packets.discarded@gw1
