causes:
- breaks: outside
  certainty: inferred
  findings:
  - bgp.prefixes@gw1#203.0.113.2
  - bgp.prefixes@gw2#203.0.113.2
  grouped_by: all
  symptoms:
    bgp.routes.advertised: gw1 gw2
    bgp.routes.default: gw1 gw2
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
