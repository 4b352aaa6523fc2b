exit_code: 0
functions:
  balancers: not_tested
  changes: not_tested
  connections: seen_working on compute1
  dhcp: not_tested
  metadata: not_tested
  outside: not_tested
  tunnels: not_tested
notes: agent.flows.replayed overlay.tunnel.tested
outcome: healthy
vms:
  fine: 6
