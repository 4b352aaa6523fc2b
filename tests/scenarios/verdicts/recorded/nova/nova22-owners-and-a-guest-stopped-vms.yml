exit_code: 0
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: not_tested
not_checked:
  fleet:
    topology: sync
notes: overlay.tunnel.tested
outcome: healthy
vms:
  fine: 4
  not_running: 2
warnings:
- agent.bindings.flaps@compute1#tapd55930f0-39
- api.auth@controller
- underlay.time.synced@controller
