exit_code: 0
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_tested
  outside: not_tested
  tunnels: not_tested
notes: overlay.tunnel.tested
outcome: unexplained
unexplained:
- agent.log.errors@gw1
vms:
  fine: 4
