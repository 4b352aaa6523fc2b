causes:
- breaks: changes
  certainty: possible
  findings:
  - api.http@api1
  may_follow_from: ' zookeeper.latency'
exit_code: 2
functions:
  changes: broken on api1
  connections: not_tested
  dhcp: not_offered
  metadata: not_offered
  outside: not_tested
  tunnels: not_tested
not_checked:
  api1:
    api: auth log.errors
  zk2:
    zookeeper: latency
outcome: faults
vms:
  fine: 6
