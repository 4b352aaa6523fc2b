exit_code: 0
functions:
  balancers: not_tested
  changes: not_tested
  connections: seen_working on compute1
  dhcp: not_tested
  metadata: not_tested
  outside: not_tested
  tunnels: seen_working on compute1 gw1
notes: agent.flows.replayed
outcome: healthy
vms:
  fine: 6
warnings:
- underlay.packets.discarded@compute1#tap458a3563-3d
- underlay.packets.discarded@compute1#tapfa8ea9d7-41
