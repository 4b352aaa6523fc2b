exit_code: 0
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_tested
  outside: not_tested
  tunnels: not_tested
not_checked:
  fleet:
    topology: sync
outcome: partial
vms:
  fine: 7
