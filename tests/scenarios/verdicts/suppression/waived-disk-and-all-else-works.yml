exit_code: 0
functions:
  balancers: not_tested
  changes: not_tested
  connections: seen_working on compute1
  dhcp: not_tested
  metadata: not_tested
  outside: not_tested
  tunnels: seen_working on compute1 gw1
notes: agent.flows.replayed
outcome: healthy
vms:
  fine: 6
waived:
- underlay.resource.disk@compute1#/
waived_causes:
- certainty: direct evidence
  findings:
  - underlay.resource.disk@compute1#/
