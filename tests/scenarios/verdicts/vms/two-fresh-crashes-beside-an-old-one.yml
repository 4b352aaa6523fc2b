causes:
- breaks: connections dhcp metadata outside tunnels
  certainty: direct evidence
  findings:
  - vm.guest.state@gw1#tap13b4ab58-fa
  lost_by_ports:
    connections dhcp metadata outside tunnels: 13b4ab58
- breaks: connections dhcp metadata outside tunnels
  certainty: direct evidence
  findings:
  - vm.guest.state@compute1#tap458a3563-3d
  lost_by_ports:
    connections dhcp metadata outside tunnels: 458a3563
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
  affected: 2
  fine: 3
  not_running: 1
warnings:
- vm.port.leftover@gw1#tapc9d32325-ac
