exit_code: 0
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: not_tested
not_checked:
  api1:
    api: log.errors
  fleet:
    topology: sync
  zk1 zk2 zk3:
    zookeeper: log.errors
notes: agent.flows.replayed overlay.tunnel.tested
outcome: healthy
vms:
  fine: 6
warnings:
- underlay.mtu.path@compute1>compute3#172.16.2.43
- underlay.mtu.path@compute2>compute3#172.16.2.43
- underlay.mtu.path@compute4>compute6#172.16.3.46
- underlay.mtu.path@compute6>compute3#172.16.2.43
- underlay.mtu.path@compute6>compute4#172.16.2.44
- underlay.mtu.path@compute6>gw2#172.16.2.32
