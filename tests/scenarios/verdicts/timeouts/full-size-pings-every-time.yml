exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_tested
  outside: not_tested
  tunnels: unknown on compute1 gw1
gaps: 1
incomplete_hosts:
  compute1: partial
  gw1: partial
not_checked:
  compute1 gw1:
    underlay: mtu.path
outcome: incomplete
unconfirmed:
- meta.host.answered@compute1
- meta.host.answered@gw1
vms:
  unknown: 7
warnings:
- agent.metadata.requests@compute1#metadata_rejected
- agent.metadata.requests@gw1#metadata_rejected
- meta.host.answered@compute1
- meta.host.answered@gw1
