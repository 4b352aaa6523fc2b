causes:
- breaks: changes connections dhcp tunnels
  certainty: direct evidence
  findings:
  - underlay.kernel.ovs_loaded@node3
  lost_by_ports:
    changes connections dhcp tunnels: 203244a5 33920586 b853327f
  symptoms:
    agent.bindings.port_active: node3
    agent.process.midolman: node3
    nsdb.zookeeper.session: node3
    overlay.datapath.base_ports: node3
    overlay.datapath.bound_ports: node3
    overlay.datapath.exists: node3
    overlay.datapath.plugging: node3
    overlay.host.alive: node3
    vm.tap.datapath: node3
exit_code: 2
functions:
  changes: broken on node3
  connections: broken on node3
  dhcp: broken on node3
  metadata: not_offered
  outside: not_tested
  tunnels: broken on node3
gaps: 2
not_checked:
  node2:
    overlay: datapath.messages
    underlay: access.selinux kernel.log kernel.messages
  node2 node3:
    overlay: flow.drops flow.output_port
  node3:
    overlay: datapath.flows
    underlay: link.speed
notes: overlay.tunnel.tested
outcome: faults
vms:
  affected: 3
  fine: 1
  not_running: 1
