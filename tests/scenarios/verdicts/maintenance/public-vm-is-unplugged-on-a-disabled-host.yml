causes:
- breaks: connections dhcp metadata outside tunnels
  certainty: inferred
  findings:
  - overlay.datapath.bound_ports@compute1#tap458a3563-3d
  lost_by_ports:
    connections dhcp metadata outside tunnels: 458a3563
  symptoms:
    agent.bindings.port_active: compute1
    vm.tap.datapath: compute1
exit_code: 2
functions:
  balancers: not_tested
  changes: not_tested
  connections: broken on compute1
  dhcp: broken on compute1
  metadata: broken on compute1
  outside: broken on compute1
  tunnels: broken on compute1
notes: agent.flows.replayed
out_of_service: compute1
outcome: faults
vms:
  affected: 1
  fine: 5
