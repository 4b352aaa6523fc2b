causes:
- breaks: connections dhcp metadata outside tunnels
  certainty: direct evidence
  findings:
  - topology.port.bound@gw1#tap13b4ab58-fa
  lost_by_ports:
    connections dhcp metadata outside tunnels: 13b4ab58
- certainty: direct evidence
  findings:
  - underlay.resource.disk@compute1#/
  is_new: true
exit_code: 2
functions:
  balancers: not_tested
  changes: not_tested
  connections: broken on gw1
  dhcp: broken on gw1
  metadata: broken on gw1
  outside: broken on gw1
  tunnels: broken on gw1
notes: agent.flows.replayed
outcome: faults
vms:
  affected: 1
  fine: 5
