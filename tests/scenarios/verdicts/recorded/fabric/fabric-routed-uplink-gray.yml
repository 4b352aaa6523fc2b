causes:
- breaks: changes connections dhcp outside tunnels
  certainty: inferred
  findings:
  - nsdb.zookeeper.connect@compute3>zk1#172.16.1.11:2181
  - nsdb.zookeeper.session@compute3
  - underlay.ping.peer@compute1>compute3#172.16.2.43
  - underlay.ping.peer@compute4>compute3#172.16.2.43
  - underlay.ping.peer@compute5>compute3#172.16.2.43
  - underlay.ping.peer@gw2>compute3#172.16.2.43
  grouped_by: multipath
  lost_by_ports:
    changes connections dhcp outside tunnels: ce1f2e71
  symptoms:
    agent.bindings.port_active: compute3
    overlay.host.alive: compute3
exit_code: 2
functions:
  changes: broken on compute3
  connections: broken on compute3
  dhcp: broken on compute3
  metadata: not_offered
  outside: broken on compute3
  tunnels: broken on compute3
not_checked:
  api1:
    api: log.errors
  compute3:
    agent: log.level
    overlay: datapath.flows mtu.dhcp
  fleet:
    topology: sync
notes: agent.flows.replayed
outcome: faults
vms:
  affected: 1
  fine: 5
warnings:
- overlay.tunnel.delivery@compute5>compute6#172.16.3.46
- underlay.time.sources@compute3
