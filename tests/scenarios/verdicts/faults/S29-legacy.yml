causes:
- breaks: connections dhcp tunnels
  certainty: inferred
  findings:
  - overlay.datapath.bound_ports@node3#tap17918749-a5
  lost_by_ports:
    connections dhcp tunnels: '17918749'
  symptoms:
    agent.bindings.port_active: node3
    vm.tap.datapath: node3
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
  fine: 2
  not_running: 1
