exit_code: 2
functions:
  changes: not_tested
  connections: unknown on compute1
  dhcp: unknown on compute1
  metadata: unknown on compute1
  outside: not_tested
  tunnels: unknown on compute1
gaps: 2
not_checked:
  192.0.2.10:
    api: same_cloud
  compute1:
    overlay: datapath.bound_ports
    vm: tap.datapath
outcome: incomplete
provisional:
- overlay.datapath.bound_ports@compute1#tapea60cddb-3f
- vm.tap.datapath@compute1#tapea60cddb-3f
vms:
  fine: 3
  unknown: 1
