exit_code: 0
functions:
  changes: not_tested
  connections: seen_working on compute1 gw1
  dhcp: not_tested
  metadata: not_offered
  outside: seen_working on gw1
  tunnels: seen_working on compute1 gw1
not_checked:
  fleet:
    topology: sync
notes: agent.flows.replayed
outcome: healthy
vms:
  fine: 4
warnings:
- api.auth@controller
- underlay.packets.discarded@compute1#tap9809f1ef-51
