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
- agent.bindings.port_active@gw1#tapc9d32325-ac
- overlay.datapath.bound_ports@gw1#tapc9d32325-ac
- vm.tap.datapath@gw1#tapc9d32325-ac
vms:
  fine: 6
