exit_code: 2
functions:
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
outcome: incomplete
vms:
  fine: 7
warnings:
- agent.metadata.requests@compute1#metadata_rejected
- agent.metadata.requests@gw1#metadata_rejected
