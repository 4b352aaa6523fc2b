causes:
- breaks: tunnels
  certainty: inferred
  findings:
  - underlay.firewall.ports@compute5#tunnel
  lost_by_ports:
    tunnels: '25637613'
exit_code: 2
functions:
  changes: not_tested
  connections: unknown
  dhcp: not_offered
  metadata: not_offered
  outside: not_tested
  tunnels: broken on compute5
gaps: 4
not_checked:
  api1:
    api: log.errors
  fleet:
    meta: inventory.matches
  zk2:
    zookeeper: latency
outcome: faults
vms:
  affected: 1
  fine: 2
  unknown: 3
