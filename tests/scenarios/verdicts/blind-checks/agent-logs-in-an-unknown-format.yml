exit_code: 2
functions:
  balancers: not_tested
  changes: unknown on compute1
  connections: unknown on compute1
  dhcp: unknown on compute1
  metadata: unknown on compute1
  outside: not_tested
  tunnels: seen_working on compute1 gw1
gaps: 1
not_checked:
  compute1:
    agent: log.errors metadata.requests
notes: agent.flows.replayed
outcome: incomplete
vms:
  fine: 6
