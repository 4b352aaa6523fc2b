causes:
- breaks: outside
  certainty: direct evidence
  findings:
  - topology.promises@
  lost_by_ports:
    outside: eaba22b1
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_offered
  metadata: not_offered
  outside: broken
  tunnels: not_tested
notes: agent.flows.replayed overlay.tunnel.tested
outcome: faults
vms:
  affected: 1
  fine: 2
warnings:
- api.auth@controller
