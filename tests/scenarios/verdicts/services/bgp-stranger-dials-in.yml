causes:
- certainty: inferred
  findings:
  - bgp.session@gw1#203.0.113.2
  only_capacity: true
  quotes: bgp.log.errors
  symptoms:
    bgp.redundancy: fleet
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
  zk2:
    zookeeper: latency
outcome: faults
vms:
  fine: 6
