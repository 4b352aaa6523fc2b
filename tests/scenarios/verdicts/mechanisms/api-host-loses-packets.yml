causes:
- certainty: inferred
  findings:
  - underlay.ping.server@compute01>api1#172.16.0.13
  - underlay.ping.server@compute02>api1#172.16.0.13
  - underlay.ping.server@compute04>api1#172.16.0.13
  - underlay.ping.server@compute05>api1#172.16.0.13
  - underlay.ping.server@gw1>api1#172.16.0.13
  - underlay.ping.server@gw2>api1#172.16.0.13
  - underlay.ping.server@zk1>api1#172.16.0.13
  grouped_by: host
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: unknown
gaps: 1
not_checked:
  fleet:
    underlay: paths.tested
outcome: faults
provisional:
- underlay.paths.tested@#tz1
vms:
  fine: 29
warnings:
- underlay.ping.server@compute03>api1#172.16.0.13
