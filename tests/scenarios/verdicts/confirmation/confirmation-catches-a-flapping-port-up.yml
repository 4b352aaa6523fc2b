exit_code: 0
functions:
  balancers: not_tested
  changes: not_tested
  connections: seen_working on compute1
  dhcp: not_tested
  metadata: not_tested
  outside: not_tested
  tunnels: seen_working on compute1 gw1
notes: agent.flows.replayed overlay.datapath.bound_ports
outcome: healthy
provisional:
- agent.bindings.port_active@compute1#tap9a56d4f9-e1
- overlay.datapath.bound_ports@compute1#tap9a56d4f9-e1
- vm.tap.datapath@compute1#tap9a56d4f9-e1
vms:
  fine: 6
warnings:
- agent.bindings.flaps@compute1#tap9a56d4f9-e1
