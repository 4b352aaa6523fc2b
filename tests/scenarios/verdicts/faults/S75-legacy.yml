causes:
- breaks: connections dhcp
  certainty: direct evidence
  findings:
  - overlay.datapath.upcalls@node3
  lost_by_ports:
    connections dhcp: 17918749 ef0f1be8
exit_code: 2
functions:
  changes: not_tested
  connections: broken on node3
  dhcp: broken on node3
  metadata: not_offered
  outside: not_tested
  tunnels: not_tested
not_checked:
  node2:
    overlay: datapath.messages flow.drops flow.output_port
    underlay: access.selinux kernel.log kernel.messages
  node3:
    underlay: link.speed
notes: overlay.tunnel.tested
outcome: faults
vms:
  affected: 2
  fine: 1
  not_running: 1
