causes:
- breaks: connections tunnels
  certainty: direct evidence
  findings:
  - vm.tap.up@compute2#tap5acf856b-22
  lost_by_ports:
    connections tunnels: 5acf856b
- breaks: outside
  certainty: possible
  findings:
  - agent.log.errors@gw1#nat_ports_exhausted
exit_code: 2
functions:
  changes: not_tested
  connections: broken on compute2
  dhcp: not_offered
  metadata: not_offered
  outside: broken on gw1
  tunnels: broken on compute2
not_checked:
  api1:
    api: log.errors
  zk2:
    zookeeper: latency
outcome: faults
unexplained:
- agent.log.errors@compute1
vms:
  affected: 1
  fine: 5
