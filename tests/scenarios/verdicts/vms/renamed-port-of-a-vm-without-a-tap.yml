exit_code: 2
functions:
  balancers: not_tested
  changes: not_tested
  connections: unknown on gw1
  dhcp: not_tested
  metadata: not_tested
  outside: not_tested
  tunnels: not_tested on gw1
gaps: 1
not_checked:
  gw1:
    vm: guest.state tap.name
notes: agent.flows.replayed
outcome: incomplete
vms:
  fine: 5
  unknown: 1
warnings:
- topology.dead_ends@
