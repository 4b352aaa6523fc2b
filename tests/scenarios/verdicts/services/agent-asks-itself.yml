causes:
- breaks: changes connections
  certainty: direct evidence
  findings:
  - agent.config.zk_hosts@compute2
  lost_by_ports:
    changes connections: 5acf856b
  symptoms:
    nsdb.zookeeper.connect: compute2
    nsdb.zookeeper.session: compute2
exit_code: 2
functions:
  changes: broken on compute2
  connections: broken on compute2
  dhcp: not_offered
  metadata: not_offered
  outside: not_tested
  tunnels: not_tested
not_checked:
  api1:
    api: log.errors
  zk2:
    zookeeper: latency
outcome: faults
vms:
  affected: 1
  fine: 5
