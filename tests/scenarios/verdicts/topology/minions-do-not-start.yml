causes:
- breaks: changes connections tunnels
  certainty: direct evidence
  findings:
  - agent.process.midolman@compute2
  lost_by_ports:
    changes connections tunnels: 5acf856b
  symptoms:
    agent.bindings.port_active: compute2
    nsdb.zookeeper.session: compute2
    overlay.host.alive: compute2
exit_code: 2
functions:
  changes: broken on compute2
  connections: broken on compute2
  dhcp: not_offered
  metadata: not_offered
  outside: not_tested
  tunnels: broken on compute2
not_checked:
  api1:
    api: log.errors
  zk2:
    zookeeper: latency
outcome: faults
vms:
  affected: 1
  fine: 5
