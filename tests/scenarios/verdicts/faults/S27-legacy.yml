causes:
- breaks: connections dhcp tunnels
  certainty: direct evidence
  findings:
  - agent.host_id.unique@compute1
  - agent.host_id.unique@node3
  grouped_by: object
  lost_by_ports:
    connections dhcp tunnels: 17918749 9485eb1b c0c8e729 ef0f1be8
  quotes: agent.log.errors
  symptoms:
    agent.host_id.kept: node3
    agent.process.uptime: node3
    topology.port.bound: node3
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
    topology: port.bound
  compute1 node3:
    overlay: mtu.dhcp zone.shared
  node2:
    overlay: datapath.messages
    underlay: access.apparmor kernel.log kernel.messages
  node3:
    underlay: link.speed
outcome: faults
vms:
  affected: 4
  fine: 1
  not_running: 1
