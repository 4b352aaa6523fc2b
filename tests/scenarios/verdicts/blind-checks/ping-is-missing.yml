exit_code: 2
functions:
  balancers: not_tested
  changes: not_tested
  connections: seen_working on compute1
  dhcp: not_tested
  metadata: not_tested
  outside: not_tested
  tunnels: unknown on compute1
gaps: 1
not_checked:
  compute1:
    underlay: mtu.path ping.duplicates ping.peer ping.quality
notes: agent.flows.replayed
outcome: incomplete
vms:
  unknown: 6
