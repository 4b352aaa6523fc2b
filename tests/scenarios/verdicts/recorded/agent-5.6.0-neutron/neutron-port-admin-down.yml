causes:
- breaks: connections dhcp metadata outside tunnels
  certainty: direct evidence
  findings:
  - topology.port.vm_admin@hv2#tap5370c7bc-26
  lost_by_ports:
    connections dhcp metadata outside tunnels: 5370c7bc
exit_code: 2
functions:
  changes: unknown on hv1
  connections: broken on hv2
  dhcp: broken on hv2
  metadata: broken on hv2
  outside: broken on hv2
  tunnels: broken on hv2
gaps: 1
not_checked:
  db1 db2 db3:
    underlay: kernel.log kernel.messages
  fleet:
    topology: containers load_balancers vpns
  hv1:
    agent: log.errors metadata.requests
outcome: faults
vms:
  affected: 1
  fine: 4
warnings:
- api.auth@db1
