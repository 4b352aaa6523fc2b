causes:
- breaks: changes connections tunnels
  certainty: direct evidence
  findings:
  - agent.process.midolman@compute1
  - agent.process.midolman@compute2
  - agent.process.midolman@compute3
  - agent.process.midolman@compute4
  - agent.process.midolman@compute5
  - agent.process.midolman@compute6
  grouped_by: group
  lost_by_ports:
    changes connections tunnels: 0151559b 25637613 5acf856b 6706d49f ab93359d ba24d743
  symptoms:
    agent.bindings.port_active: compute1 compute2 compute3 compute4 compute5 compute6
    nsdb.zookeeper.session: compute1 compute2 compute3 compute4 compute5 compute6
    overlay.host.alive: compute1 compute2 compute3 compute4 compute5 compute6
exit_code: 2
functions:
  changes: broken on compute1 compute2 compute3 compute4 compute5 compute6
  connections: broken on compute1 compute2 compute3 compute4 compute5 compute6
  dhcp: not_offered
  metadata: not_offered
  outside: not_tested
  tunnels: broken on compute1 compute2 compute3 compute4 compute5 compute6
not_checked:
  api1:
    api: log.errors
  zk2:
    zookeeper: latency
outcome: faults
vms:
  affected: 6
