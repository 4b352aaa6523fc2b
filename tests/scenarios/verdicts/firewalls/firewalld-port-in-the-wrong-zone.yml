causes:
- breaks: tunnels
  certainty: inferred
  findings:
  - underlay.firewall.ports@compute4#tunnel
  lost_by_ports:
    tunnels: ab93359d
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_offered
  metadata: not_offered
  outside: not_tested
  tunnels: broken on compute4
not_checked:
  api1:
    api: log.errors
  zk2:
    zookeeper: latency
outcome: faults
vms:
  affected: 1
  fine: 5
