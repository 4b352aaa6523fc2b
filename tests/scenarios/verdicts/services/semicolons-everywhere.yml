causes:
- certainty: inferred
  findings:
  - agent.config.zk_hosts@compute1
  - agent.config.zk_hosts@compute2
  - agent.config.zk_hosts@compute3
  - agent.config.zk_hosts@compute4
  - agent.config.zk_hosts@compute5
  - agent.config.zk_hosts@compute6
  - agent.config.zk_hosts@gw1
  - agent.config.zk_hosts@gw2
  grouped_by: fleet
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_offered
  metadata: not_offered
  outside: not_tested
  tunnels: not_tested
not_checked:
  api1:
    api: log.errors
  compute1 compute2 compute3 compute4 compute5 compute6 gw1 gw2:
    nsdb: zookeeper.connect
  zk2:
    zookeeper: latency
outcome: faults
vms:
  fine: 6
