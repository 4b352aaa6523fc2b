exit_code: 2
functions:
  changes: not_tested
  connections: unknown on compute1
  dhcp: unknown on compute1
  metadata: unknown on compute1
  outside: not_tested
  tunnels: unknown on compute1
gaps: 1
incomplete_hosts:
  compute1: partial
not_checked:
  192.0.2.10:
    api: same_cloud
  compute1:
    underlay: link.drops link.errors
    vm: guest.state
outcome: incomplete
unconfirmed:
- meta.host.answered@compute1
vms:
  fine: 3
  unknown: 1
warnings:
- meta.host.answered@compute1
