causes:
- breaks: tunnels
  certainty: direct evidence
  findings:
  - underlay.addr.unique@compute5>compute6#172.16.2.45
  lost_by_ports:
    tunnels: '25637613'
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_offered
  metadata: not_offered
  outside: not_tested
  tunnels: broken on compute5
not_checked:
  api1:
    api: log.errors
  zk2:
    zookeeper: latency
out_of_service: compute6
outcome: faults
vms:
  affected: 1
  fine: 4
