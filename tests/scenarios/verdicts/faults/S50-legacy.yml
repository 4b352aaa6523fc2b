causes:
- breaks: connections dhcp tunnels
  certainty: direct evidence
  findings:
  - topology.port.bound@node3#tap17918749-a5
  lost_by_ports:
    connections dhcp tunnels: '17918749'
  symptoms:
    vm.tap.name: compute1
exit_code: 2
functions:
  changes: not_tested
  connections: broken on compute1 node3
  dhcp: broken on compute1 node3
  metadata: not_offered
  outside: not_tested
  tunnels: broken on compute1 node3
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
  affected: 1
  fine: 4
  not_running: 1
