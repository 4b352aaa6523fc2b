causes:
- breaks: outside tunnels
  certainty: direct evidence
  findings:
  - underlay.paths.fabric@
  lost_by_ports:
    outside tunnels: 225eafb0 800becb2 8726c7b6 b46a9646 cbfc62d7 ce1f2e71
  symptoms:
    underlay.paths.delivery: compute1 compute2 compute3 compute4 compute5 compute6
      gw1 gw2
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
  affected: 6
