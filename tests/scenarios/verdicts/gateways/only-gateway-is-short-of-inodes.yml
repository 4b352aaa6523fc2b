causes:
- certainty: direct evidence
  findings:
  - underlay.resource.disk@gw1#/
exit_code: 2
functions:
  balancers: not_tested
  changes: not_tested
  connections: seen_working on compute1
  dhcp: not_tested
  metadata: not_tested
  outside: not_tested
  tunnels: seen_working on compute1 gw1
ignored_waivers: meta.waiver.unused
notes: agent.flows.replayed
outcome: faults
vms:
  fine: 6
