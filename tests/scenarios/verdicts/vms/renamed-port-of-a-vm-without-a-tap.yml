exit_code: 2
functions:
  balancers: not_tested
  changes: not_tested
  connections: unknown on gw1
  dhcp: unknown on gw1
  metadata: unknown on gw1
  outside: unknown on gw1
  tunnels: unknown on gw1
gaps: 2
not_checked:
  gw1:
    vm: guest.state tap.name
notes: agent.flows.replayed
outcome: incomplete
vms:
  fine: 3
  unknown: 3
warnings:
- topology.dead_ends@
