causes:
- breaks: metadata
  certainty: inferred
  findings:
  - underlay.firewall.ports@compute2#metadata
  lost_by_ports:
    metadata: 5acf856b
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_offered
  metadata: broken on compute2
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
