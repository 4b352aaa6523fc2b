causes:
- breaks: outside
  certainty: inferred
  findings:
  - bgp.routes.advertised@gw1#bgp-b1f0437
  - bgp.routes.advertised@gw2#bgp-59b26e7
  grouped_by: all
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_offered
  metadata: not_offered
  outside: broken on gw1 gw2
  tunnels: not_tested
not_checked:
  api1:
    api: log.errors
  zk2:
    zookeeper: latency
outcome: faults
vms:
  fine: 6
