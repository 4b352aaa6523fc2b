causes:
- breaks: outside tunnels
  certainty: direct evidence
  findings:
  - overlay.zone.member@gw1
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: broken on gw1
  tunnels: broken on gw1
out_of_service: gw1
outcome: faults
vms:
  fine: 29
