causes:
- breaks: metadata
  certainty: inferred
  findings:
  - agent.log.errors@compute1#metadata_rejected
  - agent.log.errors@gw1#metadata_rejected
  grouped_by: message
  lost_by_ports:
    metadata: 119af63a 24c149b9 4e7b5493 5cf6d7d1 5fe0ed7d 84d2ad38 a2ab7fc6
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: broken on compute1 gw1
  outside: not_tested
  tunnels: seen_working on compute1 gw1
outcome: faults
vms:
  affected: 7
