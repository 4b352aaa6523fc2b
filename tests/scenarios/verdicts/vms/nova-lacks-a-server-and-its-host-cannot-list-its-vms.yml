exit_code: 2
functions:
  changes: not_tested
  connections: unknown on gw1
  dhcp: unknown on gw1
  metadata: unknown on gw1
  outside: unknown on gw1
  tunnels: unknown on gw1
gaps: 2
not_checked:
  192.0.2.10:
    api: same_cloud
  gw1:
    vm: guest.state tap.name
notes: underlay.ping.quality
outcome: incomplete
vms:
  fine: 6
  unknown: 5
