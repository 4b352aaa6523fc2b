causes:
- breaks: tunnels
  certainty: inferred
  findings:
  - overlay.tunnel.delivery@compute1>compute3#172.16.2.43
  lost_by_ports:
    tunnels: 67318462 a3bab0fb
  symptoms:
    underlay.paths.delivery: compute1 compute3
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: broken on compute1 compute3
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
  affected: 2
  fine: 2
