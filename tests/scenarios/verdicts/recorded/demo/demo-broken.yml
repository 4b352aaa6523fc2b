causes:
- breaks: outside
  certainty: direct evidence
  findings:
  - underlay.link.admin_up@gw1#eth1
  lost_by_ports:
    outside: 13b4ab58 458a3563 489150ca 9a56d4f9 c9d32325 fa8ea9d7
  symptoms:
    bgp.neigh: gw1
    bgp.uplink.plugged: gw1
    underlay.link.oper_up: gw1
- breaks: connections dhcp metadata outside tunnels
  certainty: direct evidence
  findings:
  - topology.port.bound@gw1#tap9a56d4f9-e1
  lost_by_ports:
    connections dhcp metadata outside tunnels: 9a56d4f9
  symptoms:
    vm.tap.name: compute1
exit_code: 2
functions:
  balancers: not_tested
  changes: not_tested
  connections: broken on compute1 gw1
  dhcp: broken on compute1 gw1
  metadata: broken on compute1 gw1
  outside: broken on compute1 gw1
  tunnels: broken on compute1 gw1
notes: agent.flows.replayed
outcome: faults
vms:
  affected: 6
