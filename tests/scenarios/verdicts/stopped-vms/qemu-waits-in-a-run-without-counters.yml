exit_code: 0
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_tested
  outside: not_tested
  tunnels: not_tested on compute1
incomplete_hosts:
  compute1: partial
not_checked:
  192.0.2.10:
    api: same_cloud
  compute1:
    underlay: link.drops link.errors
    vm: guest.state
outcome: healthy
unconfirmed:
- meta.host.answered@compute1
vms:
  fine: 4
warnings:
- meta.host.answered@compute1
