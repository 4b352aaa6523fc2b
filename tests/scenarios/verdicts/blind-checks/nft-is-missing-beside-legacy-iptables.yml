exit_code: 2
functions:
  changes: not_tested
  connections: unknown on compute1
  dhcp: not_tested
  metadata: not_offered
  outside: seen_working on gw1
  tunnels: unknown on compute1
gaps: 1
not_checked:
  compute1:
    underlay: firewall.ports
  fleet:
    topology: sync
notes: agent.flows.replayed
outcome: incomplete
vms:
  fine: 4
warnings:
- api.auth@controller
