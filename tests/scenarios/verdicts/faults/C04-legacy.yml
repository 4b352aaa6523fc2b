causes:
- breaks: changes connections dhcp tunnels
  certainty: inferred
  findings:
  - underlay.link.carrier@cas3#eth1
  - underlay.link.carrier@compute03#eth1
  - underlay.link.carrier@compute06#eth1
  - underlay.link.carrier@gw2#eth1
  - underlay.link.carrier@zk3#eth1
  grouped_by: rack
  lost_by_ports:
    changes connections dhcp tunnels: 0526d5e5 138598c4 1969fa10 274bf211 37c216d5
      3f32e4e8 654d300e 8a47f03e 98897496 c4d1c35c
  quotes: agent.log.errors zookeeper.log.errors
  symptoms:
    agent.bindings.port_active: compute03 compute06 gw2
    agent.process.started: compute03 compute06 gw2
    agent.process.uptime: compute03 compute06 gw2
    bgp.process: gw2
    bgp.redundancy: fleet
    cassandra.ring: cas3
    nsdb.cassandra.connect: compute01 compute02 compute03 compute04 compute05 compute06
      gw1 gw2
    nsdb.zookeeper.connect: api1 compute01 compute02 compute03 compute04 compute05
      compute06 gw1 gw2
    nsdb.zookeeper.session: compute03 compute06 gw2
    overlay.host.alive: compute03 compute06 gw2
    underlay.link.oper_up: cas3 compute03 compute06 gw2 zk3
    underlay.neigh.peers: compute03 compute06 gw2
    underlay.ping.peer: compute01 compute02 compute03 compute04 compute05 compute06
      gw1 gw2
    underlay.route.default: cas3 compute03 compute06 gw2 zk3
    underlay.route.peers: compute03 compute06 gw2
    zookeeper.followers: fleet
    zookeeper.log.errors: zk1 zk2 zk3
    zookeeper.mode: zk3
    zookeeper.peer_ports: zk3
    zookeeper.quorum: fleet
exit_code: 2
functions:
  changes: broken on compute03 compute06
  connections: broken on compute03 compute06
  dhcp: broken on compute03 compute06
  metadata: not_offered
  outside: not_tested
  tunnels: broken on compute03 compute06
gaps: 2
not_checked:
  api1 cas2:
    underlay: time.offset
  cas3:
    underlay: access.selinux
  cas3 compute03:
    underlay: kernel.log kernel.messages
  compute01:
    overlay: flow.drops flow.output_port
  compute03:
    overlay: datapath.messages
    underlay: access.apparmor
  compute03 compute04:
    underlay: link.speed
  compute03 compute06:
    overlay: mtu.dhcp
  compute03 compute06 gw2:
    agent: log.level
    overlay: datapath.flows
  gw2:
    bgp: neigh peer.address prefixes session session.stable
notes: overlay.tunnel.tested
outcome: faults
vms:
  affected: 10
  fine: 23
  not_running: 1
