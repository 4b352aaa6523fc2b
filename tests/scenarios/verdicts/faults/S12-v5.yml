causes:
- breaks: changes connections dhcp outside tunnels
  certainty: direct evidence
  findings:
  - underlay.addr.unique@gw1>node2#172.16.1.12
  - underlay.addr.unique@node2>gw1#172.16.1.12
  grouped_by: object
  lost_by_ports:
    changes connections dhcp tunnels: 9d59ce12
  symptoms:
    agent.bindings.port_active: gw1
    agent.process.midolman: gw1
    bgp.process: gw1
    bgp.redundancy: fleet
    nsdb.cassandra.connect: gw1
    nsdb.zookeeper.connect: gw1
    nsdb.zookeeper.session: gw1
    overlay.host.alive: gw1
    underlay.identity.unique: gw1 node2
    underlay.ping.peer: gw1
exit_code: 2
functions:
  changes: broken on gw1
  connections: broken on gw1
  dhcp: broken on gw1
  metadata: not_offered
  outside: broken on node2
  tunnels: broken on gw1 node2
not_checked:
  compute1:
    overlay: flow.drops flow.output_port
  gw1:
    agent: log.level
    bgp: neigh peer.address prefixes session session.stable
    overlay: datapath.flows
  node2:
    overlay: datapath.messages
    underlay: access.apparmor kernel.log kernel.messages
  node3:
    underlay: link.speed
notes: overlay.tunnel.tested
outcome: faults
vms:
  affected: 1
  fine: 9
  not_running: 1
