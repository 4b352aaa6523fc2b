causes:
- breaks: tunnels
  certainty: direct evidence
  findings:
  - overlay.zone.member@compute6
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
gaps: 1
not_checked:
  api1:
    api: log.errors
  compute6:
    overlay: mtu.dhcp
  zk2:
    zookeeper: latency
outcome: faults
vms:
  affected: 1
  fine: 5
