causes:
- breaks: metadata
  certainty: possible
  findings:
  - agent.log.errors@compute1#metadata_rejected
  - agent.log.errors@compute2#metadata_rejected
  - agent.log.errors@compute3#metadata_rejected
  - agent.log.errors@compute4#metadata_rejected
  - agent.log.errors@compute5#metadata_rejected
  - agent.log.errors@compute6#metadata_rejected
  grouped_by: message
  lost_by_ports:
    metadata: 0151559b 25637613 5acf856b 6706d49f ab93359d ba24d743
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
