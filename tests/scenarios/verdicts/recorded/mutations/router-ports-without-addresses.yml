causes:
- breaks: outside
  certainty: direct evidence
  findings:
  - topology.translation@
  lost_by_ports:
    outside: 2532f82f 624b860e 7e4c6bb0 b7c34030
- breaks: connections outside
  certainty: direct evidence
  findings:
  - topology.translation@
  lost_by_ports:
    connections outside: 7e4c6bb0 b7c34030
- breaks: connections outside
  certainty: direct evidence
  findings:
  - topology.translation@
  lost_by_ports:
    connections outside: 2532f82f 624b860e
exit_code: 2
functions:
  changes: not_tested
  connections: broken
  dhcp: not_tested
  metadata: not_offered
  outside: broken
  tunnels: not_tested
not_checked:
  controller:
    underlay: time.offset
  fleet:
    topology: sync
notes: agent.flows.replayed overlay.tunnel.tested
outcome: faults
vms:
  affected: 4
warnings:
- api.auth@controller
- underlay.time.synced@controller
