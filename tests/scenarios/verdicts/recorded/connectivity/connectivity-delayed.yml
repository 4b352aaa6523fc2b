causes:
- certainty: inferred
  findings:
  - connectivity.tunnel.delay@compute1>compute2
  - connectivity.tunnel.delay@compute1>gw1
  - connectivity.tunnel.delay@compute2>compute1
  - connectivity.tunnel.delay@gw1>compute1
  grouped_by: host
  only_capacity: true
exit_code: 2
functions:
  changes: seen_working on compute1 compute2 gw1
  connections: seen_working on compute1 compute2 gw1
  dhcp: seen_working on compute1 compute2 gw1
  metadata: not_offered
  outside: not_offered
  tunnels: seen_working on compute2 gw1
ignored_waivers: meta.waiver.unused
not_checked:
  fleet:
    topology: load_balancers
  nsdb1:
    underlay: time.offset
notes: connectivity.times
outcome: faults
waived:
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
