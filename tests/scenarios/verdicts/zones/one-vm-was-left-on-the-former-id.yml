causes:
- breaks: connections dhcp tunnels
  certainty: direct evidence
  findings:
  - agent.host_id.kept@compute03
  lost_by_ports:
    connections dhcp tunnels: 015a9177
  symptoms:
    topology.port.bound: compute03
exit_code: 2
functions:
  changes: not_tested
  connections: broken on compute03
  dhcp: broken on compute03
  metadata: not_offered
  outside: not_tested
  tunnels: broken on compute03
outcome: faults
vms:
  affected: 1
  fine: 28
