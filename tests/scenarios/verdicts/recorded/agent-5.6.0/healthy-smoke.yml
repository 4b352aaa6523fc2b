exit_code: 0
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: not_tested
not_checked:
  fleet:
    topology: containers load_balancers vpns
outcome: partial
vms:
  fine: 4
warnings:
- api.auth@nsdb1
