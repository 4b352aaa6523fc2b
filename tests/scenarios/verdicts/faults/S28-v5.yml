causes:
- breaks: changes connections dhcp tunnels
  certainty: direct evidence
  findings:
  - agent.config.zk_hosts@node3
  lost_by_ports:
    changes connections dhcp tunnels: 203244a5 33920586 b853327f
  quotes: agent.log.errors
  symptoms:
    agent.bindings.port_active: node3
    agent.process.started: node3
    agent.process.uptime: node3
    nsdb.zookeeper.connect: node3
    nsdb.zookeeper.session: node3
    overlay.host.alive: node3
exit_code: 2
functions:
  changes: broken on node3
  connections: broken on node3
  dhcp: broken on node3
  metadata: not_offered
  outside: not_tested
  tunnels: broken on node3
gaps: 1
not_checked:
  node2:
    overlay: datapath.messages flow.drops flow.output_port
    underlay: access.selinux kernel.log kernel.messages
  node3:
    agent: log.level
    overlay: datapath.flows
    underlay: link.speed
notes: overlay.tunnel.tested
outcome: faults
vms:
  affected: 3
  fine: 1
  not_running: 1
