exit_code: 0
functions:
  balancers: not_tested
  changes: left_out
  connections: left_out
  dhcp: left_out
  metadata: not_offered
  outside: left_out
  tunnels: left_out
outcome: partial
vms:
  unknown: 8
