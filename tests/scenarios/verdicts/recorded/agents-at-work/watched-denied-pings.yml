exit_code: 0
functions:
  balancers: not_tested
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: not_tested
not_checked:
  controller:
    underlay: time.offset
notes: agent.flows.replayed overlay.tunnel.tested
outcome: healthy
vms:
  fine: 7
warnings:
- agent.process.uptime@compute1
- agent.process.uptime@gw1
- underlay.time.synced@compute1
- underlay.time.synced@controller
- underlay.time.synced@gw1
