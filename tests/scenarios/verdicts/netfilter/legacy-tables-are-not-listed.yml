exit_code: 2
functions:
  balancers: not_tested
  changes: not_tested
  connections: unknown on compute1
  dhcp: not_tested
  metadata: unknown on compute1
  outside: not_tested
  tunnels: unknown on compute1
gaps: 1
not_checked:
  compute1:
    underlay: firewall.ports
notes: agent.flows.replayed
outcome: incomplete
vms:
  fine: 6
