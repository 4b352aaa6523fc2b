exit_code: 0
functions:
  changes: seen_working on compute1 compute2 gw1
  connections: seen_working on compute1 compute2 gw1
  dhcp: seen_working on compute1 compute2 gw1
  metadata: not_offered
  outside: seen_working
  tunnels: seen_working on compute1 compute2 gw1
not_checked:
  fleet:
    topology: containers load_balancers vpns
  nsdb1:
    underlay: time.offset
notes: connectivity.times
outcome: healthy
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
