causes:
- breaks: connections tunnels
  certainty: direct evidence
  findings:
  - agent.host_id.kept@compute3
  lost_by_ports:
    connections tunnels: 6706d49f
  symptoms:
    overlay.zone.member: compute3
    topology.port.bound: compute3
exit_code: 2
functions:
  changes: not_tested
  connections: broken on compute3
  dhcp: not_offered
  metadata: not_offered
  outside: not_tested
  tunnels: broken on compute3
gaps: 1
not_checked:
  api1:
    api: log.errors
  compute3:
    overlay: mtu.dhcp
  zk2:
    zookeeper: latency
outcome: faults
vms:
  affected: 1
  fine: 5
