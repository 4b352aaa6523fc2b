causes:
- certainty: inferred
  findings:
  - underlay.link.errors@gw1#eth2
  only_capacity: true
  symptoms:
    bgp.redundancy: fleet
    bgp.session: gw1
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: seen_working on compute01 compute02 compute03 compute04 compute05 gw1 gw2
outcome: faults
vms:
  fine: 29
