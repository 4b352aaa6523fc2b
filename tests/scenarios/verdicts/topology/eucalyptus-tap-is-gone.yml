causes:
- breaks: connections tunnels
  certainty: direct evidence
  findings:
  - vm.tap.name@compute2#vn_i-0a1b2c3d
  lost_by_ports:
    connections tunnels: 5acf856b
exit_code: 2
functions:
  changes: not_tested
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
