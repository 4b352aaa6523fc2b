exit_code: 2
functions:
  changes: not_tested
  connections: unknown on gw1
  dhcp: not_tested
  metadata: not_tested
  outside: not_tested
  tunnels: not_tested on gw1
gaps: 1
not_checked:
  192.0.2.10:
    api: same_cloud
  gw1:
    vm: guest.state tap.name
notes: underlay.ping.quality
outcome: incomplete
vms:
  fine: 9
  unknown: 2
