causes:
- certainty: direct evidence
  findings:
  - underlay.link.carrier@gw1#eth2
  only_capacity: true
  symptoms:
    bgp.uplink.plugged: gw1
    underlay.link.oper_up: gw1
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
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
  fine: 6
