causes:
- certainty: direct evidence
  findings:
  - cassandra.process@192.0.2.31
  - cassandra.process@192.0.2.32
  - cassandra.process@192.0.2.33
  grouped_by: all
  only_capacity: true
  quotes: agent.log.errors zookeeper.log.errors
  symptoms:
    cassandra.native_port: 192.0.2.31 192.0.2.32 192.0.2.33
    nsdb.cassandra.connect: compute1 gw1 gw2
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: seen_working on compute1 gw1
not_checked:
  192.0.2.31:
    zookeeper: latency
  192.0.2.31 192.0.2.32 192.0.2.33:
    cassandra: ring
notes: agent.flows.replayed
outcome: faults
vms:
  fine: 4
