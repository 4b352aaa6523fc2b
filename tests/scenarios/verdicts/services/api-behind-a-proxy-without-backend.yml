causes:
- breaks: changes
  certainty: direct evidence
  findings:
  - api.process@api1
  symptoms:
    api.http: api1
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
