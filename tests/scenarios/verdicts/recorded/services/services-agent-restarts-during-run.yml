exit_code: 0
functions:
  balancers: not_tested
  changes: not_tested
  connections: seen_working on compute1 gw1
  dhcp: not_tested
  metadata: not_offered
  outside: seen_working on gw1
  tunnels: not_tested
  vpns: not_tested
not_checked:
  controller:
    underlay: time.offset
  fleet:
    topology: sync
notes: agent.flows.replayed overlay.datapath.bound_ports
outcome: healthy
provisional:
- agent.flows.topology@compute1#tapf92ea183-9d
- agent.log.errors@compute1#minions_exited
- overlay.datapath.bound_ports@gw1#hpx-d6fa07f6
- overlay.datapath.plugging@compute1
- topology.dead_ends@ x2
- topology.vpns@ x2
- vm.tap.datapath@gw1#hpx-d6fa07f6
- vm.tap.name@gw1#vpn-8fe6a5e1
- vm.tap.name@gw1#vpn-d2378eac
vms:
  fine: 5
warnings:
- agent.bindings.flaps@gw1#hpx-d6fa07f6
- agent.bindings.flaps@gw1#vpn-8fe6a5e1
- agent.bindings.flaps@gw1#vpn-d2378eac
- agent.bindings.port_active@compute1#tapc4be9286-cb
- agent.bindings.port_active@compute1#tape694aa37-ab
- agent.bindings.port_active@compute1#tapf501a3c9-cc
- agent.bindings.port_active@compute1#tapf92ea183-9d
- api.auth@controller
- overlay.datapath.base_ports@compute1#tnvxlan-overlay
- topology.dead_ends@
- underlay.time.synced@compute1
- underlay.time.synced@controller
- underlay.time.synced@gw1
