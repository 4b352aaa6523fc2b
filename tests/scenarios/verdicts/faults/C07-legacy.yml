causes:
- breaks: changes connections dhcp tunnels
  certainty: direct evidence
  findings:
  - underlay.kernel.ovs_matches@compute03
  lost_by_ports:
    changes connections dhcp tunnels: 1969fa10 274bf211 37c216d5 3f32e4e8 654d300e
      98897496
  symptoms:
    agent.bindings.port_active: compute03
    agent.process.midolman: compute03
    nsdb.zookeeper.session: compute03
    overlay.datapath.base_ports: compute03
    overlay.datapath.bound_ports: compute03
    overlay.datapath.exists: compute03
    overlay.datapath.plugging: compute03
    overlay.host.alive: compute03
    underlay.kernel.ovs_loaded: compute03
    vm.tap.datapath: compute03
exit_code: 2
functions:
  changes: broken on compute03
  connections: broken on compute03
  dhcp: broken on compute03
  metadata: not_offered
  outside: not_tested
  tunnels: broken on compute03
gaps: 3
not_checked:
  api1 cas2:
    underlay: time.offset
  cas3:
    underlay: access.selinux
  cas3 compute03:
    underlay: kernel.log kernel.messages
  compute01 compute03:
    overlay: flow.drops flow.output_port
  compute03:
    overlay: datapath.flows datapath.messages
    underlay: access.apparmor
  compute03 compute04:
    underlay: link.speed
notes: overlay.tunnel.tested
outcome: faults
vms:
  affected: 6
  fine: 27
  not_running: 1
warnings:
- underlay.time.sources@compute03
