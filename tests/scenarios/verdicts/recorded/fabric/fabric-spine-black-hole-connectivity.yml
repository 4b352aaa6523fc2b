causes:
- breaks: outside tunnels
  certainty: inferred
  findings:
  - connectivity.tunnel.delivery@compute1>compute3
  - connectivity.tunnel.delivery@compute1>compute4
  - connectivity.tunnel.delivery@compute1>compute5
  - connectivity.tunnel.delivery@compute1>compute6
  - connectivity.tunnel.delivery@compute1>gw2
  - connectivity.tunnel.delivery@compute2>compute3
  - connectivity.tunnel.delivery@compute2>compute4
  - connectivity.tunnel.delivery@compute2>compute5
  - connectivity.tunnel.delivery@compute2>compute6
  - connectivity.tunnel.delivery@compute2>gw2
  - connectivity.tunnel.delivery@compute3>compute1
  - connectivity.tunnel.delivery@compute3>compute2
  - connectivity.tunnel.delivery@compute3>compute5
  - connectivity.tunnel.delivery@compute3>compute6
  - connectivity.tunnel.delivery@compute3>gw1
  - connectivity.tunnel.delivery@compute4>compute1
  - connectivity.tunnel.delivery@compute4>compute2
  - connectivity.tunnel.delivery@compute4>compute5
  - connectivity.tunnel.delivery@compute4>compute6
  - connectivity.tunnel.delivery@compute4>gw1
  - connectivity.tunnel.delivery@compute5>compute2
  - connectivity.tunnel.delivery@compute5>compute3
  - connectivity.tunnel.delivery@compute5>compute4
  - connectivity.tunnel.delivery@compute5>gw1
  - connectivity.tunnel.delivery@compute5>gw2
  - connectivity.tunnel.delivery@compute6>compute1
  - connectivity.tunnel.delivery@compute6>compute2
  - connectivity.tunnel.delivery@compute6>compute3
  - connectivity.tunnel.delivery@compute6>compute4
  - connectivity.tunnel.delivery@compute6>gw1
  - connectivity.tunnel.delivery@compute6>gw2
  - connectivity.tunnel.delivery@gw1>compute3
  - connectivity.tunnel.delivery@gw1>compute4
  - connectivity.tunnel.delivery@gw1>compute5
  - connectivity.tunnel.delivery@gw1>compute6
  - connectivity.tunnel.delivery@gw1>gw2
  - connectivity.tunnel.delivery@gw2>compute1
  - connectivity.tunnel.delivery@gw2>compute2
  - connectivity.tunnel.delivery@gw2>compute5
  - connectivity.tunnel.delivery@gw2>compute6
  - connectivity.tunnel.delivery@gw2>gw1
  - nsdb.zookeeper.connect@api1>zk2#172.16.2.12:2181
  - nsdb.zookeeper.connect@compute2>zk3#172.16.3.13:2181
  - nsdb.zookeeper.connect@compute3>zk1#172.16.1.11:2181
  - nsdb.zookeeper.connect@compute4>zk3#172.16.3.13:2181
  - nsdb.zookeeper.connect@compute6>zk2#172.16.2.12:2181
  - nsdb.zookeeper.connect@gw1>zk3#172.16.3.13:2181
  - nsdb.zookeeper.connect@gw2>zk1#172.16.1.11:2181
  - nsdb.zookeeper.connect@gw2>zk3#172.16.3.13:2181
  - zookeeper.mode@zk1
  - zookeeper.peer_ports@zk2
  grouped_by: multipath
  lost_by_ports:
    outside tunnels: 225eafb0 800becb2 8726c7b6 b46a9646 cbfc62d7 ce1f2e71
  quotes: zookeeper.log.errors
  symptoms:
    zookeeper.followers: fleet
exit_code: 2
functions:
  changes: seen_working on compute1 compute2 compute3 compute4 compute5 compute6 gw1
    gw2
  connections: seen_working on compute1 compute2 compute3 compute4 compute5 compute6
    gw1 gw2
  dhcp: seen_working on compute1 compute2 compute3 compute4 compute5 compute6 gw1
    gw2
  metadata: not_offered
  outside: broken on compute1 compute2 compute3 compute4 compute5 compute6
  tunnels: broken on compute1 compute2 compute3 compute4 compute5 compute6 gw1 gw2
incomplete_hosts:
  api1: partial
not_checked:
  api1:
    api: log.errors
  api1 compute1 compute2:
    agent: log.level
  compute1 compute2:
    overlay: datapath.flows
  fleet:
    topology: sync
notes: agent.flows.replayed connectivity.times
outcome: faults
unconfirmed:
- meta.host.answered@api1
vms:
  affected: 6
warnings:
- meta.host.answered@api1
- underlay.time.sources@gw2
- zookeeper.quorum@
