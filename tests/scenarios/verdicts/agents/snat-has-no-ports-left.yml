causes:
- breaks: outside
  certainty: possible
  findings:
  - agent.log.errors@gw1#nat_ports_exhausted
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_offered
  metadata: not_offered
  outside: broken on gw1
  tunnels: not_tested
not_checked:
  api1:
    api: log.errors
  zk2:
    zookeeper: latency
outcome: faults
vms:
  fine: 6
