causes:
- breaks: changes connections dhcp metadata outside tunnels
  certainty: possible
  findings:
  - nsdb.zookeeper.session@compute1
  lost_by_ports:
    changes connections dhcp metadata outside tunnels: 458a3563 9a56d4f9 fa8ea9d7
  may_follow_from: agent.process.midolman agent.process.stopping
  symptoms:
    agent.bindings.port_active: compute1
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
gaps: 1
not_checked:
  compute1:
    agent: log.files metadata.proxy process.midolman process.started process.stopping
      process.wdog
    underlay: process.state
    zookeeper: clients_present
outcome: faults
vms:
  affected: 3
  fine: 3
warnings:
- topology.dead_ends@
