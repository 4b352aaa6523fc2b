exit_code: 0
functions:
  changes: not_tested
  connections: seen_working on compute1 gw1
  dhcp: not_tested
  metadata: not_offered
  outside: seen_working on gw1
  tunnels: not_tested
not_checked:
  controller:
    underlay: time.offset
  fleet:
    topology: sync
notes: agent.flows.replayed overlay.tunnel.tested
outcome: healthy
vms:
  fine: 4
warnings:
- api.auth@controller
- underlay.route.peers@compute1>gw1#198.18.0.21
- underlay.time.synced@controller
