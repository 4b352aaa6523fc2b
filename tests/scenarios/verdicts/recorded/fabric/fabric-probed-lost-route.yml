causes:
- breaks: outside tunnels
  certainty: direct evidence
  findings:
  - underlay.paths.fabric@
  lost_by_ports:
    outside tunnels: 800becb2 8726c7b6 cbfc62d7 ce1f2e71
  symptoms:
    nsdb.zookeeper.connect: compute3 compute4 compute5 compute6 gw2
    overlay.tunnel.delivery: compute3 compute4
    underlay.paths.delivery: compute3 compute4 compute5 compute6 gw2
    underlay.ping.peer: compute3 compute4 compute5 compute6 gw2
    zookeeper.followers: fleet
    zookeeper.mode: zk2
    zookeeper.peer_ports: zk2 zk3
    zookeeper.quorum: fleet
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: broken on compute5 compute6
  tunnels: broken on compute5 compute6
not_checked:
  api1:
    api: log.errors
  fleet:
    topology: sync
  zk1 zk2 zk3:
    zookeeper: log.errors
notes: agent.flows.replayed overlay.tunnel.tested
outcome: faults
vms:
  affected: 4
  fine: 2
