causes:
- certainty: direct evidence
  findings:
  - bgp.process@gw1#bgp-b1f0437
  only_capacity: true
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
warnings:
- bgp.config@gw1#bgp-b1f0437
- bgp.redundancy@
