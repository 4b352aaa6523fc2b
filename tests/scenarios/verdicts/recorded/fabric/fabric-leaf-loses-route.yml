causes:
- breaks: changes connections outside
  certainty: inferred
  findings:
  - zookeeper.quorum@
  lost_by_ports:
    changes connections outside: 225eafb0 800becb2 8726c7b6 b46a9646 cbfc62d7 ce1f2e71
  quotes: zookeeper.log.errors
  symptoms:
    api.http: api1
    bgp.process: gw1 gw2
    bgp.redundancy: fleet
    nsdb.zookeeper.connect: compute3 compute4 compute5 compute6 gw2
    nsdb.zookeeper.session: api1 compute1 compute2 compute3 compute4 compute5 compute6
      gw1 gw2
    zookeeper.log.errors: zk3
    zookeeper.mode: zk1 zk2 zk3
- breaks: tunnels
  certainty: inferred
  findings:
  - underlay.ping.peer@compute3>compute5#172.16.3.45
  - underlay.ping.peer@compute3>compute6#172.16.3.46
  - underlay.ping.peer@compute4>compute5#172.16.3.45
  - underlay.ping.peer@compute4>compute6#172.16.3.46
  - underlay.ping.peer@compute5>gw2#172.16.2.32
  - underlay.ping.peer@compute6>gw2#172.16.2.32
  - underlay.ping.peer@gw2>compute5#172.16.3.45
  - underlay.ping.peer@gw2>compute6#172.16.3.46
  grouped_by: route
  lost_by_ports:
    tunnels: 800becb2 8726c7b6 cbfc62d7 ce1f2e71
  symptoms:
    overlay.tunnel.delivery: compute3 compute4
exit_code: 2
functions:
  changes: broken on api1 compute1 compute2 compute3 compute4 compute5 compute6 gw1
    gw2 zk1 zk2 zk3
  connections: broken on compute1 compute2 compute3 compute4 compute5 compute6 gw1
    gw2
  dhcp: not_tested
  metadata: not_offered
  outside: broken on gw1 gw2
  tunnels: broken on compute3 compute4 compute5 compute6
gaps: 3
not_checked:
  api1:
    api: log.errors same_cloud
  api1 compute1 compute2 compute3 compute4 compute5 compute6 gw1 gw2:
    agent: log.level
  compute1 compute2 compute3 compute4 compute5 compute6 gw1 gw2:
    overlay: datapath.flows
  fleet:
    topology: sync
    zookeeper: separate
  gw1 gw2:
    bgp: neigh peer.address prefixes session session.stable
notes: agent.flows.replayed overlay.tunnel.tested
outcome: faults
vms:
  affected: 6
warnings:
- zookeeper.peer_ports@zk2
- zookeeper.peer_ports@zk3
