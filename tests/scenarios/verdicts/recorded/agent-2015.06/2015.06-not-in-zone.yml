causes:
- breaks: outside tunnels
  certainty: direct evidence
  findings:
  - overlay.zone.member@compute1
  lost_by_ports:
    outside tunnels: 9fbc344f cfe13a5b
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: broken on compute1
  tunnels: broken on compute1
gaps: 1
not_checked:
  compute1:
    overlay: mtu.dhcp
  fleet:
    topology: load_balancers
  nsdb1:
    underlay: kernel.log kernel.messages
outcome: faults
vms:
  affected: 2
  fine: 2
warnings:
- api.auth@nsdb1
