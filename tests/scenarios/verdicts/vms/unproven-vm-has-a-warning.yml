exit_code: 2
functions:
  balancers: not_tested
  changes: not_tested
  connections: unknown on compute1
  dhcp: not_tested
  metadata: not_tested
  outside: not_tested
  tunnels: not_tested on compute1
gaps: 1
not_checked:
  compute1:
    vm: guest.state
notes: agent.flows.replayed
outcome: incomplete
vms:
  fine: 5
  unknown: 1
warnings:
- topology.sync@
