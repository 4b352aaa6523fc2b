causes:
- breaks: tunnels
  certainty: inferred
  findings:
  - underlay.mtu.path@node2>node3#172.16.0.12
  - underlay.mtu.path@node3>node2#172.16.1.11
  grouped_by: path
  lost_by_ports:
    tunnels: 17918749 9d59ce12 ef0f1be8
  symptoms:
    underlay.mtu.server: node1 node2 node3
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: broken on node2 node3
not_checked:
  node2:
    overlay: datapath.messages flow.drops flow.output_port
    underlay: access.selinux kernel.log kernel.messages
  node3:
    underlay: link.speed
notes: overlay.tunnel.tested
outcome: faults
vms:
  affected: 3
  not_running: 1
