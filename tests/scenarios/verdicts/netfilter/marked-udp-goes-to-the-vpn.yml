exit_code: 0
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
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
- underlay.route.peers@compute1>gw1#192.0.2.21
- underlay.time.synced@compute1
- underlay.time.synced@controller
- underlay.time.synced@gw1
