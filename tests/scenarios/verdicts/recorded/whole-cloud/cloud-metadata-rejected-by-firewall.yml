causes:
- breaks: metadata
  certainty: inferred
  findings:
  - underlay.firewall.ports@compute1#metadata
  lost_by_ports:
    metadata: 5cf6d7d1 5fe0ed7d 84d2ad38
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: broken on compute1
  outside: not_tested
  tunnels: seen_working on compute1 gw1
outcome: faults
vms:
  affected: 3
  fine: 4
warnings:
- agent.metadata.requests@compute1#metadata_rejected
- agent.metadata.requests@gw1#metadata_rejected
