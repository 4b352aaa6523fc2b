causes:
- breaks: metadata
  certainty: direct evidence
  findings:
  - underlay.route.peers@gw1>controller#192.0.2.10 x2
  grouped_by: host
  lost_by_ports:
    metadata: 13b4ab58 489150ca c9d32325
  symptoms:
    agent.metadata.nova: gw1
    nsdb.cassandra.connect: gw1
    nsdb.zookeeper.connect: gw1
exit_code: 2
functions:
  balancers: not_tested
  changes: not_tested
  connections: seen_working on compute1
  dhcp: not_tested
  metadata: broken on gw1
  outside: not_tested
  tunnels: seen_working on compute1 gw1
notes: agent.flows.replayed
outcome: faults
vms:
  affected: 3
  fine: 3
