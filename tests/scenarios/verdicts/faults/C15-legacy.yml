causes:
- breaks: changes connections dhcp tunnels
  certainty: inferred
  findings:
  - underlay.ping.peer@compute01>compute02#172.16.1.14
  - underlay.ping.peer@compute01>compute05#172.16.1.15
  - underlay.ping.peer@compute01>gw1#172.16.1.13
  - underlay.ping.peer@compute02>compute01#172.16.0.14
  - underlay.ping.peer@compute02>compute03#172.16.2.14
  - underlay.ping.peer@compute02>compute04#172.16.0.15
  - underlay.ping.peer@compute02>compute06#172.16.2.15
  - underlay.ping.peer@compute02>gw2#172.16.2.13
  - underlay.ping.peer@compute03>compute02#172.16.1.14
  - underlay.ping.peer@compute03>compute05#172.16.1.15
  - underlay.ping.peer@compute03>gw1#172.16.1.13
  - underlay.ping.peer@compute04>compute02#172.16.1.14
  - underlay.ping.peer@compute04>compute05#172.16.1.15
  - underlay.ping.peer@compute04>gw1#172.16.1.13
  - underlay.ping.peer@compute05>compute01#172.16.0.14
  - underlay.ping.peer@compute05>compute03#172.16.2.14
  - underlay.ping.peer@compute05>compute04#172.16.0.15
  - underlay.ping.peer@compute05>compute06#172.16.2.15
  - underlay.ping.peer@compute05>gw2#172.16.2.13
  - underlay.ping.peer@compute06>compute02#172.16.1.14
  - underlay.ping.peer@compute06>compute05#172.16.1.15
  - underlay.ping.peer@compute06>gw1#172.16.1.13
  - underlay.ping.peer@gw1>compute01#172.16.0.14
  - underlay.ping.peer@gw1>compute03#172.16.2.14
  - underlay.ping.peer@gw1>compute04#172.16.0.15
  - underlay.ping.peer@gw1>compute06#172.16.2.15
  - underlay.ping.peer@gw1>gw2#172.16.2.13
  - underlay.ping.peer@gw2>compute02#172.16.1.14
  - underlay.ping.peer@gw2>compute05#172.16.1.15
  - underlay.ping.peer@gw2>gw1#172.16.1.13
  grouped_by: partition
  lost_by_ports:
    changes connections dhcp tunnels: 1fd787b4 25071653 26b5822e 2ef7955b 426d9240
      4d474e28 90c9fbe3 9d59ce12 a8c345ae b4fd7a89 bac16be2 df6a77bc f7034dc0
  quotes: agent.log.errors zookeeper.log.errors
  symptoms:
    agent.bindings.port_active: compute02 compute05 gw1
    agent.process.started: compute02 compute05 gw1
    agent.process.uptime: compute02 compute05 gw1
    bgp.process: gw1
    bgp.redundancy: fleet
    cassandra.ring: cas2
    nsdb.cassandra.connect: compute01 compute02 compute03 compute04 compute05 compute06
      gw1 gw2
    nsdb.zookeeper.connect: api1 compute01 compute02 compute03 compute04 compute05
      compute06 gw1 gw2
    nsdb.zookeeper.session: compute02 compute05 gw1
    overlay.host.alive: compute02 compute05 gw1
    zookeeper.followers: fleet
    zookeeper.log.errors: zk1 zk2 zk3
    zookeeper.mode: zk2
    zookeeper.peer_ports: zk2
    zookeeper.quorum: fleet
exit_code: 2
functions:
  changes: broken on compute02 compute05 gw1
  connections: broken on compute02 compute05 gw1
  dhcp: broken on compute02 compute05 gw1
  metadata: not_offered
  outside: not_tested
  tunnels: broken on compute02 compute05 gw1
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
  compute02 compute05:
    overlay: mtu.dhcp
  compute02 compute05 gw1:
    agent: log.level
    overlay: datapath.flows
  compute03:
    overlay: datapath.messages
    underlay: access.apparmor
  compute03 compute04:
    underlay: link.speed
  fleet:
    underlay: paths.tested
  gw1:
    bgp: neigh peer.address prefixes session session.stable
notes: overlay.tunnel.tested
outcome: faults
provisional:
- underlay.paths.tested@#tz1
vms:
  affected: 13
  fine: 20
  not_running: 1
