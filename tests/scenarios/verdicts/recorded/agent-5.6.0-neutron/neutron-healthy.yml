exit_code: 0
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_tested
  outside: not_tested
  tunnels: seen_working on hv1 hv2
not_checked:
  db1 db2 db3:
    underlay: kernel.log kernel.messages
  fleet:
    topology: containers load_balancers vpns
outcome: healthy
vms:
  fine: 5
warnings:
- api.auth@db1
