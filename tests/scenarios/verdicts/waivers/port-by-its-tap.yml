exit_code: 0
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_tested
  outside: not_tested
  tunnels: seen_working on compute1 gw1
not_checked:
  192.0.2.10:
    api: same_cloud
outcome: healthy
vms:
  fine: 3
  waived: 1
waived:
- overlay.datapath.bound_ports@compute1#tapea60cddb-3f
- vm.tap.datapath@compute1#tapea60cddb-3f
waived_causes:
- certainty: direct evidence
  findings:
  - overlay.datapath.bound_ports@compute1#tapea60cddb-3f
  symptoms:
    vm.tap.datapath: compute1
