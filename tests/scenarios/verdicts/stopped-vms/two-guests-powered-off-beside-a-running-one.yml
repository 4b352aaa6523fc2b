exit_code: 0
functions:
  balancers: not_tested
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_tested
  outside: not_tested
  tunnels: seen_working on compute1 gw1
notes: agent.flows.replayed
outcome: healthy
vms:
  fine: 4
  not_running: 2
warnings:
- topology.dead_ends@
