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
  - underlay.ping.peer@compute05>gw2#172.16.2.13
  - underlay.ping.peer@gw1>compute01#172.16.0.14
  - underlay.ping.peer@gw1>compute03#172.16.2.14
  - underlay.ping.peer@gw1>compute04#172.16.0.15
  - underlay.ping.peer@gw1>gw2#172.16.2.13
  - underlay.ping.peer@gw2>compute02#172.16.1.14
  - underlay.ping.peer@gw2>compute05#172.16.1.15
  - underlay.ping.peer@gw2>gw1#172.16.1.13
  grouped_by: partition
  lost_by_ports:
    changes connections dhcp tunnels: 0cdb4b15 17081496 18f28bee 2c0498f0 58433096
      71e2dd79 842d3da9 902ddef2 9c0c8427 9d59ce12 c0fed2b6 cfdf0e9a
  quotes: agent.log.errors zookeeper.log.errors
  symptoms:
    agent.bindings.port_active: compute02 compute05 gw1
    agent.process.midolman: compute02
    agent.process.started: compute05 gw1
    agent.process.uptime: compute05 gw1
    bgp.process: gw1
    bgp.redundancy: fleet
    cassandra.ring: cas2
    nsdb.cassandra.connect: compute01 compute02 compute03 compute04 compute05 gw1
      gw2
    nsdb.zookeeper.connect: api1 compute01 compute02 compute03 compute04 compute05
      gw1 gw2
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
  api1 compute02:
    underlay: time.offset
  compute02:
    overlay: tunnel.udp_port
  compute02 compute05 gw1:
    agent: log.level
    overlay: datapath.flows
  compute03:
    underlay: link.speed
  compute04:
    overlay: datapath.messages
    underlay: access.apparmor kernel.log kernel.messages
  fleet:
    underlay: paths.tested
  gw1:
    bgp: neigh peer.address prefixes session session.stable
  gw2:
    overlay: flow.drops flow.output_port
notes: overlay.tunnel.tested
outcome: faults
provisional:
- underlay.paths.tested@#tz1
vms:
  affected: 12
  fine: 17
  not_running: 1
