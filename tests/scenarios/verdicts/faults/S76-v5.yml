causes:
- breaks: connections dhcp tunnels
  certainty: direct evidence
  findings:
  - topology.port.bound@node3#tap33920586-06
  lost_by_ports:
    connections dhcp tunnels: '33920586'
exit_code: 2
functions:
  changes: not_tested
  connections: broken on node3
  dhcp: broken on node3
  metadata: not_offered
  outside: not_tested
  tunnels: broken on node3
not_checked:
  node2:
    overlay: datapath.messages flow.drops flow.output_port
    underlay: access.selinux kernel.log kernel.messages
  node3:
    underlay: link.speed
notes: overlay.tunnel.tested
outcome: faults
vms:
  affected: 1
  fine: 3
  not_running: 1
