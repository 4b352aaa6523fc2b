exit_code: 0
functions:
  balancers: not_tested
  changes: left_out
  connections: left_out
  dhcp: left_out
  metadata: not_offered
  outside: left_out
  peering: not_tested
  tunnels: left_out
not_checked:
  fleet:
    topology: sync
outcome: partial
vms:
  unknown: 8
warnings:
- topology.dead_ends@
