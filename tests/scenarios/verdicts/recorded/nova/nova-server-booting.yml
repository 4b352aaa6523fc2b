exit_code: 0
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_tested
  outside: not_tested
  tunnels: seen_working on compute1 gw1
incomplete_hosts:
  compute1: partial
  gw1: partial
not_checked:
  192.0.2.10:
    api: same_cloud
  gw1:
    underlay: link.lro_off link.speed
notes: vm.tap.name
outcome: healthy
provisional:
- vm.tap.name@gw1#tap0a710397-27
unconfirmed:
- meta.host.answered@compute1
- meta.host.answered@gw1
vms:
  fine: 6
  transitional: 1
warnings:
- meta.host.answered@compute1
- meta.host.answered@gw1
