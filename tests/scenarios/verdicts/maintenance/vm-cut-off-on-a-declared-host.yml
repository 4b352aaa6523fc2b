causes:
- breaks: connections dhcp tunnels
  certainty: inferred
  findings:
  - overlay.datapath.bound_ports@compute02#tapcfdf0e9a-d5
  lost_by_ports:
    connections dhcp tunnels: cfdf0e9a
  symptoms:
    agent.bindings.port_active: compute02
    vm.tap.datapath: compute02
exit_code: 2
functions:
  changes: not_tested
  connections: broken on compute02
  dhcp: broken on compute02
  metadata: not_offered
  outside: not_tested
  tunnels: broken on compute02
out_of_service: compute02
outcome: faults
vms:
  affected: 1
  fine: 28
