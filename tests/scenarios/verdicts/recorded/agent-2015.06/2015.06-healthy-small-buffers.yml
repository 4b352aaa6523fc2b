exit_code: 0
functions:
  changes: not_tested
  connections: unknown on nsdb1
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: seen_working on compute1 gw1
gaps: 1
not_checked:
  fleet:
    topology: load_balancers
  nsdb1:
    cassandra: ring
    underlay: kernel.log kernel.messages
outcome: incomplete
unexplained:
- agent.log.errors@compute1#netlink_buffer_full
- agent.log.errors@gw1#netlink_buffer_full
vms:
  fine: 4
warnings:
- api.auth@nsdb1
