causes:
- breaks: changes
  certainty: inferred
  findings:
  - connectivity.agent.port@compute1
  lost_by_ports:
    changes: 5cf6d7d1 5fe0ed7d 84d2ad38
exit_code: 2
functions:
  changes: broken on compute1
  connections: seen_working on gw1
  dhcp: seen_working on gw1
  metadata: not_tested
  outside: not_tested
  tunnels: unknown
gaps: 1
notes: connectivity.times
outcome: faults
vms:
  affected: 3
  fine: 4
warnings:
- agent.metadata.requests@compute1#metadata_rejected
- agent.metadata.requests@gw1#metadata_rejected
