causes:
- breaks: connections dhcp tunnels
  certainty: direct evidence
  findings:
  - agent.host_id.unique@compute1
  - agent.host_id.unique@node3
  grouped_by: object
  lost_by_ports:
    connections dhcp tunnels: 15a6e4c0 203244a5 33920586 71b85d63 7edb3fab 8535bb01
      b853327f d42dedac e06089b3
  quotes: agent.log.errors
  symptoms:
    agent.host_id.kept: compute1
    agent.process.uptime: compute1
    topology.port.bound: compute1
    underlay.identity.unique: compute1 node3
exit_code: 2
functions:
  changes: not_tested
  connections: broken on compute1 node3
  dhcp: broken on compute1 node3
  metadata: not_offered
  outside: not_tested
  tunnels: broken on compute1 node3
gaps: 5
not_checked:
  compute1:
    overlay: flow.drops flow.output_port
  compute1 node3:
    overlay: mtu.dhcp zone.shared
  node2:
    overlay: datapath.messages
    underlay: access.apparmor kernel.log kernel.messages
  node3:
    topology: port.bound
    underlay: link.speed
outcome: faults
vms:
  affected: 9
  fine: 1
  not_running: 1
