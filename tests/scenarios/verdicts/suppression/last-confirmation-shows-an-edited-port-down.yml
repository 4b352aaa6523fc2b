exit_code: 2
functions:
  balancers: not_tested
  changes: not_tested
  connections: unknown on compute1
  dhcp: unknown on compute1
  metadata: unknown on compute1
  outside: not_tested
  tunnels: unknown on compute1
gaps: 3
not_checked:
  compute1:
    agent: bindings.port_active
    overlay: datapath.bound_ports
    vm: tap.datapath
notes: agent.flows.replayed vm.transit
outcome: incomplete
provisional:
- agent.bindings.port_active@compute1#tapfa8ea9d7-41
- overlay.datapath.bound_ports@compute1#tapfa8ea9d7-41
- vm.tap.datapath@compute1#tapfa8ea9d7-41
- vm.transit@
vms:
  fine: 4
  transitional: 1
  unknown: 1
