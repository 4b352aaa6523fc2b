causes:
- certainty: direct evidence
  findings:
  - underlay.resource.disk@gw1#/
  only_capacity: true
  symptoms:
    bgp.process: gw1
    bgp.redundancy: fleet
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: seen_working on compute01 compute02 compute03 compute04 compute05 gw1 gw2
not_checked:
  gw1:
    bgp: neigh peer.address prefixes session session.stable
outcome: faults
vms:
  fine: 29
