causes:
- breaks: outside tunnels
  certainty: direct evidence
  findings:
  - underlay.mtu.consistent@compute3#eth1
  lost_by_ports:
    outside tunnels: ce1f2e71
  symptoms:
    underlay.mtu.path: compute1 compute2 compute6
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: broken on compute3
  tunnels: broken on compute3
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
  affected: 1
  fine: 5
warnings:
- underlay.mtu.path@compute4>compute6#172.16.3.46
- underlay.mtu.path@compute6>compute4#172.16.2.44
- underlay.mtu.path@compute6>gw2#172.16.2.32
