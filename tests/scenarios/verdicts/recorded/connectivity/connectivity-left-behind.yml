exit_code: 0
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_offered
  tunnels: not_tested
not_checked:
  fleet:
    topology: load_balancers
  nsdb1:
    underlay: time.offset
notes: overlay.tunnel.tested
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
- topology.test.left@#midonet-diagnostics-97101c5
