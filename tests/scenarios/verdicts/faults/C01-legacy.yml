causes:
- breaks: changes connections dhcp tunnels
  certainty: direct evidence
  findings:
  - underlay.link.carrier@compute04#eth1
  lost_by_ports:
    changes connections dhcp tunnels: 522070e0 5d7fe680 651f9ce5 77060f44 cdd7fbd8
      f45eed6e
  symptoms:
    agent.bindings.port_active: compute04
    agent.process.midolman: compute04
    nsdb.cassandra.connect: compute04
    nsdb.zookeeper.connect: compute04
    nsdb.zookeeper.session: compute04
    overlay.host.alive: compute04
    underlay.link.oper_up: compute04
    underlay.neigh.peers: compute01 compute04
    underlay.ping.peer: compute01 compute02 compute03 compute04 compute05 compute06
      gw1 gw2
    underlay.route.default: compute04
    underlay.route.peers: compute04
- certainty: direct evidence
  findings:
  - zookeeper.process@zk2
  only_capacity: true
  symptoms:
    nsdb.zookeeper.connect: api1 compute01 compute02 compute03 compute05 compute06
      gw1 gw2
    zookeeper.followers: fleet
    zookeeper.log.errors: zk1 zk3
    zookeeper.mode: zk2
    zookeeper.quorum: fleet
    zookeeper.ruok: zk2
exit_code: 2
functions:
  changes: broken on compute04
  connections: broken on compute04
  dhcp: broken on compute04
  metadata: not_offered
  outside: not_tested
  tunnels: broken on compute04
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
  compute04:
    agent: log.level
    overlay: datapath.flows mtu.dhcp
notes: overlay.tunnel.tested
outcome: faults
vms:
  affected: 6
  fine: 27
  not_running: 1
