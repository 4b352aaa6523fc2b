causes:
- breaks: metadata
  certainty: possible
  findings:
  - agent.metadata.nova@compute1#localhost:8775
  - agent.metadata.nova@compute2#localhost:8775
  - agent.metadata.nova@compute3#localhost:8775
  - agent.metadata.nova@compute4#localhost:8775
  - agent.metadata.nova@compute5#localhost:8775
  - agent.metadata.nova@compute6#localhost:8775
  grouped_by: configured_value
  lost_by_ports:
    metadata: 0151559b 25637613 5acf856b 6706d49f ab93359d ba24d743
  quotes: agent.log.errors
  symptoms:
    agent.log.errors: compute1 compute2 compute3 compute4 compute5 compute6
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_offered
  metadata: broken on compute1 compute2 compute3 compute4 compute5 compute6
  outside: not_tested
  tunnels: not_tested
not_checked:
  api1:
    api: log.errors
  zk2:
    zookeeper: latency
outcome: faults
vms:
  affected: 6
