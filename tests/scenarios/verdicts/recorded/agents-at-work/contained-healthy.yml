exit_code: 0
functions:
  balancers: not_tested
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: seen_working on compute1 gw1
not_checked:
  controller:
    underlay: time.offset
notes: agent.flows.replayed
outcome: healthy
vms:
  fine: 7
warnings:
- agent.bindings.flaps@gw1#tapc9d32325-ac
- agent.process.uptime@compute1
- agent.process.uptime@gw1
- underlay.time.synced@compute1
- underlay.time.synced@controller
- underlay.time.synced@gw1
