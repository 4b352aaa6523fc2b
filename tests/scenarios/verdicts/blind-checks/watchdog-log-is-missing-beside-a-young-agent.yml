exit_code: 2
functions:
  balancers: not_tested
  changes: not_tested
  connections: unknown on compute1
  dhcp: unknown on compute1
  metadata: unknown on compute1
  outside: not_tested
  tunnels: unknown on compute1
gaps: 1
not_checked:
  compute1:
    agent: process.uptime
notes: agent.flows.replayed
outcome: incomplete
vms:
  fine: 3
  unknown: 3
