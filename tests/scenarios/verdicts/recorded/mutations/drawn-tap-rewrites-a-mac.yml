causes:
- breaks: connections outside tunnels
  certainty: direct evidence
  findings:
  - underlay.link.filter@gw1#tap7e4c6bb0-d4
  lost_by_ports:
    connections outside tunnels: 7e4c6bb0
exit_code: 2
functions:
  changes: not_tested
  connections: broken on gw1
  dhcp: not_tested
  metadata: not_offered
  outside: broken on gw1
  tunnels: broken on gw1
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
