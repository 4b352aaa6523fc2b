causes:
- breaks: connections outside tunnels
  certainty: direct evidence
  findings:
  - underlay.link.filter@compute1#tap624b860e-4b
  lost_by_ports:
    connections outside tunnels: 624b860e
exit_code: 2
functions:
  changes: not_tested
  connections: broken on compute1
  dhcp: not_tested
  metadata: not_offered
  outside: broken on compute1
  tunnels: broken on compute1
not_checked:
  controller:
    underlay: time.offset
  fleet:
    topology: sync
notes: agent.flows.replayed overlay.tunnel.tested
outcome: faults
vms:
  affected: 1
  fine: 3
warnings:
- api.auth@controller
- underlay.time.synced@controller
