causes:
- breaks: changes connections dhcp tunnels
  certainty: direct evidence
  findings:
  - underlay.kernel.ovs_matches@compute06
  lost_by_ports:
    changes connections dhcp tunnels: 258ae398 6752d94a a46daf4f a83a0f98 ac1007dc
      d4c7cca1 fa582365
  symptoms:
    agent.bindings.port_active: compute06
    agent.process.midolman: compute06
    nsdb.zookeeper.session: compute06
    overlay.datapath.base_ports: compute06
    overlay.datapath.bound_ports: compute06
    overlay.datapath.exists: compute06
    overlay.datapath.plugging: compute06
    overlay.host.alive: compute06
    underlay.kernel.ovs_loaded: compute06
    vm.tap.datapath: compute06
exit_code: 2
functions:
  changes: broken on compute06
  connections: broken on compute06
  dhcp: broken on compute06
  metadata: not_offered
  outside: not_tested
  tunnels: broken on compute06
gaps: 2
not_checked:
  api1 cas2:
    underlay: time.offset
  cas3:
    underlay: access.selinux
  cas3 compute03:
    underlay: kernel.log kernel.messages
  compute01 compute06:
    overlay: flow.drops flow.output_port
  compute03:
    overlay: datapath.messages
    underlay: access.apparmor
  compute03 compute04:
    underlay: link.speed
  compute06:
    overlay: datapath.flows
notes: overlay.tunnel.tested
outcome: faults
vms:
  affected: 7
  fine: 29
  not_running: 1
warnings:
- underlay.time.sources@compute06
