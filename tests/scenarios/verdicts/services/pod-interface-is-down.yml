causes:
- breaks: connections tunnels
  certainty: direct evidence
  findings:
  - vm.tap.up@compute3#mido4f1c9a02be7
  lost_by_ports:
    connections tunnels: 6706d49f
exit_code: 2
functions:
  changes: not_tested
  connections: broken on compute3
  dhcp: not_offered
  metadata: not_offered
  outside: not_tested
  tunnels: broken on compute3
not_checked:
  api1:
    api: log.errors
  zk2:
    zookeeper: latency
outcome: faults
vms:
  affected: 1
  fine: 5
