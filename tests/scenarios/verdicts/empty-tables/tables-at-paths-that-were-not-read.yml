exit_code: 2
functions:
  balancers: not_tested
  changes: not_tested
  connections: unknown
  dhcp: unknown
  metadata: not_tested
  outside: unknown
  tunnels: seen_working on compute1 gw1
gaps: 1
not_checked:
  fleet:
    topology: coverage
notes: agent.flows.replayed
outcome: incomplete
vms:
  unknown: 6
