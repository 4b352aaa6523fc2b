causes:
- breaks: outside tunnels
  certainty: direct evidence
  findings:
  - underlay.route.peers@compute1>gw1#198.18.0.21
  lost_by_ports:
    outside tunnels: 624b860e b7c34030
exit_code: 2
functions:
  changes: not_tested
  connections: seen_working on compute1 gw1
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
  affected: 2
  fine: 2
warnings:
- api.auth@controller
- underlay.time.synced@controller
