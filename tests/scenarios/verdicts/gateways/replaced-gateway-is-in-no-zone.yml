causes:
- breaks: outside tunnels
  certainty: direct evidence
  findings:
  - overlay.zone.member@gw2
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: broken on gw2
  tunnels: broken on gw2
outcome: faults
vms:
  fine: 29
