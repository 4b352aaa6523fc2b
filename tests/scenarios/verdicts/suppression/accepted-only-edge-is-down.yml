causes:
- breaks: outside
  certainty: direct evidence
  findings:
  - topology.router.state@#edge
  lost_by_ports:
    outside: 119af63a 24c149b9 5cf6d7d1 5fe0ed7d 84d2ad38 a2ab7fc6
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_tested
  outside: broken
  tunnels: seen_working on compute1 gw1
ignored_waivers: meta.waiver.exceeded
outcome: faults
vms:
  affected: 6
  fine: 1
warnings:
- agent.metadata.requests@compute1#metadata_rejected
- agent.metadata.requests@gw1#metadata_rejected
