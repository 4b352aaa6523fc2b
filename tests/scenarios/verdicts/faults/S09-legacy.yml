causes:
- breaks: tunnels
  certainty: direct evidence
  findings:
  - underlay.mtu.consistent@node3#eth1
  lost_by_ports:
    tunnels: 17918749 ef0f1be8
  symptoms:
    overlay.mtu.dhcp: node3
    underlay.mtu.headroom: node3
    underlay.mtu.path: node3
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
  affected: 2
  fine: 1
  not_running: 1
