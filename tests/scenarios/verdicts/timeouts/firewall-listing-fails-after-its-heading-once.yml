exit_code: 0
functions:
  balancers: not_tested
  changes: not_tested
  connections: not_tested on compute1
  dhcp: not_tested
  metadata: not_tested
  outside: not_tested
  tunnels: not_tested on compute1
not_checked:
  compute1:
    underlay: firewall.ports
notes: agent.flows.replayed
outcome: healthy
vms:
  fine: 6
