causes:
- breaks: connections dhcp outside tunnels
  certainty: direct evidence
  findings:
  - vm.guest.state@compute1#tape694aa37-ab
  lost_by_ports:
    connections dhcp outside tunnels: e694aa37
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
  affected: 1
  fine: 3
  not_running: 2
warnings:
- agent.bindings.flaps@compute1#tapd55930f0-39
- api.auth@controller
- underlay.time.synced@controller
