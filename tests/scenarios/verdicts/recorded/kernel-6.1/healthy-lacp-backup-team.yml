exit_code: 0
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: not_tested
not_checked:
  api1:
    api: log.errors
  fleet:
    topology: load_balancers
notes: overlay.tunnel.tested
outcome: healthy
vms:
  fine: 2
