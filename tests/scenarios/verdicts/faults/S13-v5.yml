causes:
- breaks: changes connections dhcp tunnels
  certainty: direct evidence
  findings:
  - underlay.addr.tunnel_ip@node3#172.16.0.12
  lost_by_ports:
    changes connections dhcp tunnels: 203244a5 33920586 b853327f
  quotes: agent.log.errors zookeeper.log.errors
  symptoms:
    agent.bindings.port_active: node3
    agent.process.started: node3
    agent.process.uptime: node3
    nsdb.cassandra.connect: node3
    nsdb.zookeeper.connect: node1 node2 node3
    nsdb.zookeeper.session: node3
    overlay.host.alive: node3
    underlay.neigh.peers: node1
    underlay.ping.peer: node2
    underlay.time.sources: node3
    zookeeper.followers: fleet
    zookeeper.mode: node3
    zookeeper.quorum: fleet
exit_code: 2
functions:
  changes: broken on node3
  connections: broken on node3
  dhcp: broken on node3
  metadata: not_offered
  outside: not_tested
  tunnels: broken on node3
gaps: 3
not_checked:
  node2:
    overlay: datapath.messages flow.drops flow.output_port
    underlay: access.selinux kernel.log kernel.messages
  node3:
    agent: log.level
    overlay: datapath.flows mtu.dhcp
    underlay: link.speed mtu.consistent mtu.headroom mtu.path ping.duplicates ping.peer
    zookeeper: peer_ports
notes: overlay.tunnel.tested
outcome: faults
vms:
  affected: 3
  fine: 1
  not_running: 1
