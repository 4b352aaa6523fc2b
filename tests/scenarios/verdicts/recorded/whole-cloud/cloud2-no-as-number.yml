causes:
- breaks: outside
  certainty: direct evidence
  findings:
  - topology.router.bgp@#edge
  lost_by_ports:
    outside: 14e3fa68 bee1d90b de9a0842 f8b888d7
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_tested
  outside: broken
  tunnels: not_tested
notes: overlay.tunnel.tested
outcome: faults
unexplained:
- agent.log.errors@gw1
vms:
  affected: 4
warnings:
- agent.metadata.requests@compute1#metadata_rejected
- agent.metadata.requests@gw1#metadata_rejected
