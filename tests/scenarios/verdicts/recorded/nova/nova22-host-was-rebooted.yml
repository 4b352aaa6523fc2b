causes:
- breaks: connections dhcp outside tunnels
  certainty: direct evidence
  findings:
  - vm.guest.state@compute1#tap6d901ff5-7d
  - vm.guest.state@compute1#tape694aa37-ab
  - vm.guest.state@compute1#tapea95a7d8-0f
  grouped_by: host
  lost_by_ports:
    connections dhcp outside tunnels: 6d901ff5 e694aa37 ea95a7d8
  quotes: underlay.kernel.log
exit_code: 2
functions:
  changes: not_tested
  connections: broken on compute1
  dhcp: broken on compute1
  metadata: not_offered
  outside: broken on compute1
  tunnels: broken on compute1
not_checked:
  fleet:
    topology: sync
notes: overlay.tunnel.tested
outcome: faults
vms:
  affected: 3
  fine: 2
  not_running: 1
warnings:
- api.auth@controller
- underlay.time.synced@controller
