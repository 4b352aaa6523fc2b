causes:
- breaks: tunnels
  certainty: direct evidence
  findings:
  - underlay.link.flaps@compute1#eth1
  lost_by_ports:
    tunnels: 0151559b
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_offered
  metadata: not_offered
  outside: not_tested
  tunnels: broken on compute1
not_checked:
  api1:
    api: log.errors
  zk2:
    zookeeper: latency
outcome: faults
vms:
  affected: 1
  fine: 5
