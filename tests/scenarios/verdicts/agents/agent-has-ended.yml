causes:
- breaks: changes connections dhcp metadata outside tunnels
  certainty: direct evidence
  findings:
  - agent.process.midolman@compute1
  lost_by_ports:
    changes connections dhcp metadata outside tunnels: 458a3563 9a56d4f9 fa8ea9d7
  symptoms:
    agent.bindings.port_active: compute1
    nsdb.zookeeper.session: compute1
    overlay.host.alive: compute1
exit_code: 2
functions:
  balancers: not_tested
  changes: broken on compute1
  connections: broken on compute1
  dhcp: broken on compute1
  metadata: broken on compute1
  outside: broken on compute1
  tunnels: broken on compute1
outcome: faults
vms:
  affected: 3
  fine: 3
warnings:
- topology.dead_ends@
