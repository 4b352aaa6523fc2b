causes:
- breaks: connections dhcp metadata outside tunnels
  certainty: direct evidence
  findings:
  - topology.port.bound@gw1#tap489150ca-68
  lost_by_ports:
    connections dhcp metadata outside tunnels: 489150ca
exit_code: 2
functions:
  balancers: not_tested
  changes: not_tested
  connections: broken on gw1
  dhcp: broken on gw1
  metadata: broken on gw1
  outside: broken on gw1
  tunnels: broken on gw1
notes: agent.flows.replayed overlay.datapath.bound_ports
outcome: faults
provisional:
- agent.bindings.port_active@gw1#tap13b4ab58-fa
- overlay.datapath.bound_ports@gw1#tap13b4ab58-fa
- vm.tap.datapath@gw1#tap13b4ab58-fa
vms:
  affected: 1
  fine: 5
