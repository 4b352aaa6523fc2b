causes:
- certainty: inferred
  findings:
  - underlay.ping.server@compute03>api1#172.16.0.13
  - underlay.ping.server@compute03>cas2#172.16.1.12
  - underlay.ping.server@compute03>cas3#172.16.2.12
  - underlay.ping.server@compute03>zk2#172.16.1.11
  - underlay.ping.server@compute03>zk3#172.16.2.11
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
- underlay.ping.server@compute03>cas1#172.16.0.12
- underlay.ping.server@compute03>zk1#172.16.0.11
