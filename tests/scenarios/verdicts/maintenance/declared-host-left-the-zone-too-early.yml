causes:
- breaks: tunnels
  certainty: direct evidence
  findings:
  - overlay.zone.member@compute03
  lost_by_ports:
    tunnels: 015a9177 85890064 eef3d6f6
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: broken on compute03
gaps: 1
not_checked:
  compute03:
    overlay: mtu.dhcp
out_of_service: compute03
outcome: faults
vms:
  affected: 3
  fine: 26
