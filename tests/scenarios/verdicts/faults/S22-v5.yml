causes:
- breaks: tunnels
  certainty: direct evidence
  findings:
  - overlay.zone.member@node3
  lost_by_ports:
    tunnels: 203244a5 33920586 b853327f
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: broken on node3
gaps: 1
not_checked:
  node2:
    overlay: datapath.messages flow.drops flow.output_port
    underlay: access.selinux kernel.log kernel.messages
  node3:
    overlay: mtu.dhcp
    underlay: link.speed
outcome: faults
vms:
  affected: 3
  fine: 1
  not_running: 1
