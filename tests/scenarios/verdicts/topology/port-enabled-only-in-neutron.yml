causes:
- breaks: connections dhcp outside tunnels
  certainty: direct evidence
  findings:
  - topology.sync@compute2
  lost_by_ports:
    connections dhcp outside tunnels: 6d4c8553
  symptoms:
    topology.port.vm_admin: compute2
exit_code: 2
functions:
  balancers: not_tested
  changes: left_out
  connections: broken on compute2
  dhcp: broken on compute2
  metadata: not_offered
  outside: broken on compute2
  tunnels: broken on compute2
outcome: faults
vms:
  affected: 1
  unknown: 7
