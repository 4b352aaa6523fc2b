exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: unknown
gaps: 1
not_checked:
  api1:
    api: log.errors
  fleet:
    topology: sync
    underlay: paths.tested
notes: agent.flows.replayed
outcome: incomplete
provisional:
- underlay.paths.tested@#overlay
vms:
  fine: 6
warnings:
- nsdb.zookeeper.connect@compute4>zk3#172.16.3.13:2181
- nsdb.zookeeper.connect@compute6>zk1#172.16.1.11:2181
- nsdb.zookeeper.connect@gw2>zk3#172.16.3.13:2181
- overlay.tunnel.delivery@compute2>compute6#172.16.3.46
- overlay.tunnel.delivery@compute4>compute5#172.16.3.45
- overlay.tunnel.delivery@compute6>gw1#172.16.1.31
- zookeeper.peer_ports@zk3
