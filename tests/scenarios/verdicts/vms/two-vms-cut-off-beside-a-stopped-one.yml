causes:
- breaks: connections dhcp tunnels
  certainty: inferred
  findings:
  - overlay.datapath.bound_ports@compute04#tap35a3d8b1-3e
  lost_by_ports:
    connections dhcp tunnels: 35a3d8b1
  symptoms:
    agent.bindings.port_active: compute04
    vm.tap.datapath: compute04
- breaks: connections dhcp tunnels
  certainty: direct evidence
  findings:
  - topology.port.bound@compute04#tap1df40663-9e
  lost_by_ports:
    connections dhcp tunnels: 1df40663
exit_code: 2
functions:
  changes: not_tested
  connections: broken on compute04
  dhcp: broken on compute04
  metadata: not_offered
  outside: not_tested
  tunnels: broken on compute04
outcome: faults
vms:
  affected: 2
  fine: 26
  not_running: 1
