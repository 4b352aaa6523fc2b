causes:
- breaks: outside tunnels
  certainty: inferred
  findings:
  - underlay.mtu.path@compute1>compute3#172.16.2.43
  - underlay.mtu.path@compute1>compute4#172.16.2.44
  - underlay.mtu.path@compute1>gw2#172.16.2.32
  - underlay.mtu.path@compute2>compute3#172.16.2.43
  - underlay.mtu.path@compute2>compute4#172.16.2.44
  - underlay.mtu.path@compute2>gw2#172.16.2.32
  - underlay.mtu.path@compute3>compute1#172.16.1.41
  - underlay.mtu.path@compute3>compute2#172.16.1.42
  - underlay.mtu.path@compute3>gw1#172.16.1.31
  - underlay.mtu.path@compute4>compute1#172.16.1.41
  - underlay.mtu.path@compute4>compute2#172.16.1.42
  - underlay.mtu.path@compute4>gw1#172.16.1.31
  - underlay.mtu.path@gw1>compute3#172.16.2.43
  - underlay.mtu.path@gw1>compute4#172.16.2.44
  - underlay.mtu.path@gw1>gw2#172.16.2.32
  - underlay.mtu.path@gw2>compute1#172.16.1.41
  - underlay.mtu.path@gw2>compute2#172.16.1.42
  - underlay.mtu.path@gw2>gw1#172.16.1.31
  grouped_by: path
  lost_by_ports:
    outside tunnels: 67318462 a3bab0fb cdfc5135 e2a09061
  symptoms:
    underlay.mtu.server: api1 compute1 compute2 compute3 compute4 gw1 gw2 zk1 zk2
    underlay.paths.delivery: compute3 compute4 gw2
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: broken on compute1 compute2 compute3 compute4
  tunnels: broken on compute1 compute2 compute3 compute4 gw1 gw2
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
