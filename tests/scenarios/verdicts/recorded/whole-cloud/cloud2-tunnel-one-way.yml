exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_tested
  outside: not_tested
  tunnels: unknown on gw1
gaps: 1
not_checked:
  gw1:
    overlay: tunnel.balance
outcome: incomplete
unexplained:
- agent.log.errors@gw1
vms:
  fine: 4
warnings:
- agent.metadata.requests@compute1#metadata_rejected
- agent.metadata.requests@gw1#metadata_rejected
