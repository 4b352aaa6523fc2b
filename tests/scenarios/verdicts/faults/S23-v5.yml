causes:
- breaks: tunnels
  certainty: direct evidence
  findings:
  - overlay.zone.shared@compute1
  lost_by_ports:
    tunnels: 15a6e4c0 71b85d63 7edb3fab d42dedac e06089b3
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: broken on compute1
not_checked:
  compute1:
    overlay: flow.drops flow.output_port
  node2:
    overlay: datapath.messages
    underlay: access.apparmor kernel.log kernel.messages
  node3:
    underlay: link.speed
notes: overlay.tunnel.tested
outcome: faults
vms:
  affected: 5
  fine: 5
  not_running: 1
