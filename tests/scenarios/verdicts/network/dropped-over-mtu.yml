causes:
- breaks: connections
  certainty: possible
  findings:
  - overlay.datapath.messages@compute2#datapath_over_mtu
  lost_by_ports:
    connections: 5acf856b
exit_code: 2
functions:
  changes: not_tested
  connections: broken on compute2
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
  affected: 1
  fine: 5
