causes:
- certainty: possible
  findings:
  - zookeeper.mode@zk2
  only_capacity: true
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
outcome: faults
vms:
  fine: 6
warnings:
- zookeeper.quorum@
