causes:
- certainty: direct evidence
  findings:
  - agent.process.midolman@compute02
  only_capacity: true
  symptoms:
    nsdb.zookeeper.session: compute02
    overlay.host.alive: compute02
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: seen_working on compute01 compute03 compute04 compute05 gw1 gw2
notes: overlay.tunnel.tested
outcome: faults
vms:
  fine: 25
