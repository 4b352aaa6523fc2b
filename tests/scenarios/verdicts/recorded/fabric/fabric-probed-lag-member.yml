causes:
- breaks: outside tunnels
  certainty: direct evidence
  findings:
  - underlay.paths.fabric@
  lost_by_ports:
    outside tunnels: 3e003f72 712bf88d 811dd379 a55327fa ad57f0ee b5b72faf
  symptoms:
    underlay.paths.delivery: compute1 compute2 gw1
    underlay.ping.peer: compute6 gw1
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: broken on compute6 gw1
  tunnels: broken on compute1 compute2 compute4 compute6 gw1
not_checked:
  api1:
    api: log.errors
  fleet:
    topology: sync
  zk1 zk3:
    zookeeper: log.errors
notes: agent.flows.replayed overlay.tunnel.tested
outcome: faults
vms:
  affected: 6
