causes:
- breaks: metadata
  certainty: inferred
  findings:
  - agent.metadata.nova@compute1#192.0.2.10:8775
  - agent.metadata.nova@gw1#192.0.2.10:8775
  grouped_by: configured_value
  lost_by_ports:
    metadata: 13b4ab58 458a3563 489150ca 9a56d4f9 c9d32325 fa8ea9d7
exit_code: 2
functions:
  balancers: not_tested
  changes: not_tested
  connections: seen_working on compute1
  dhcp: not_tested
  metadata: broken on compute1 gw1
  outside: not_tested
  tunnels: seen_working on compute1 gw1
notes: agent.flows.replayed
outcome: faults
vms:
  affected: 6
