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
  tunnels: seen_working on compute01 compute02 compute03 compute04 compute05 gw1 gw2
outcome: faults
vms:
  fine: 29
warnings:
- underlay.ping.server@compute03>api1#172.16.0.13
