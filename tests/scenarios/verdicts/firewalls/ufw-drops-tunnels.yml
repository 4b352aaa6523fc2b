causes:
- breaks: tunnels
  certainty: inferred
  findings:
  - underlay.firewall.ports@compute6#tunnel
  lost_by_ports:
    tunnels: ba24d743
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_offered
  metadata: not_offered
  outside: not_tested
  tunnels: broken on compute6
not_checked:
  api1:
    api: log.errors
  zk2:
    zookeeper: latency
outcome: faults
vms:
  affected: 1
  fine: 5
