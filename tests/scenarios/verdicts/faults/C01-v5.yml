causes:
- breaks: changes connections dhcp tunnels
  certainty: direct evidence
  findings:
  - underlay.link.carrier@compute06#eth1
  lost_by_ports:
    changes connections dhcp tunnels: 258ae398 6752d94a a46daf4f a83a0f98 ac1007dc
      d4c7cca1 fa582365
  quotes: agent.log.errors
  symptoms:
    agent.bindings.port_active: compute06
    agent.process.started: compute06
    agent.process.uptime: compute06
    nsdb.cassandra.connect: compute06
    nsdb.zookeeper.connect: compute06
    nsdb.zookeeper.session: compute06
    overlay.host.alive: compute06
    underlay.link.oper_up: compute06
    underlay.neigh.peers: compute03 compute06 gw2
    underlay.ping.peer: compute01 compute02 compute03 compute04 compute05 compute06
      gw1 gw2
    underlay.route.default: compute06
    underlay.route.peers: compute06
    underlay.time.sources: compute06
- certainty: direct evidence
  findings:
  - zookeeper.process@zk1
  only_capacity: true
  symptoms:
    nsdb.zookeeper.connect: api1 compute01 compute02 compute03 compute04 compute05
      gw1 gw2
    zookeeper.followers: fleet
    zookeeper.log.errors: zk2 zk3
    zookeeper.mode: zk1
    zookeeper.quorum: fleet
    zookeeper.ruok: zk1
exit_code: 2
functions:
  changes: broken on compute06
  connections: broken on compute06
  dhcp: broken on compute06
  metadata: not_offered
  outside: not_tested
  tunnels: broken on compute06
gaps: 1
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
  compute06:
    agent: log.level
    overlay: datapath.flows
notes: overlay.tunnel.tested
outcome: faults
vms:
  affected: 7
  fine: 29
  not_running: 1
