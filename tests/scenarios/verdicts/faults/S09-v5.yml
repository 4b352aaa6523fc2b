causes:
- breaks: tunnels
  certainty: direct evidence
  findings:
  - underlay.mtu.consistent@node3#eth1
  lost_by_ports:
    tunnels: 203244a5 33920586 b853327f
  symptoms:
    underlay.mtu.headroom: node3
    underlay.mtu.server: node1 node2
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: broken on node3
not_checked:
  node2:
    overlay: datapath.messages flow.drops flow.output_port
    underlay: access.selinux kernel.log kernel.messages mtu.path
  node3:
    underlay: link.speed
notes: overlay.tunnel.tested
outcome: faults
vms:
  affected: 3
  fine: 1
  not_running: 1
