causes:
- breaks: outside tunnels
  certainty: direct evidence
  findings:
  - underlay.paths.fabric@
  lost_by_ports:
    outside tunnels: 3e003f72 712bf88d 811dd379 a55327fa ad57f0ee b5b72faf
  symptoms:
    underlay.mtu.path: compute1 compute6 gw1 gw2
    underlay.paths.delivery: compute5 compute6
    zookeeper.latency: zk1 zk2 zk3
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: broken on compute6
  tunnels: broken on compute5 compute6
gaps: 1
not_checked:
  api1:
    api: log.errors
  compute2 compute3 compute4:
    overlay: mtu.dhcp
  compute2 compute3 compute4 gw2:
    agent: log.level
    overlay: datapath.flows
  fleet:
    topology: sync
notes: agent.flows.replayed overlay.tunnel.tested
outcome: faults
vms:
  affected: 6
