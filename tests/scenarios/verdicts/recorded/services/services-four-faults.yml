causes:
- breaks: balancers vpns
  certainty: direct evidence
  findings:
  - topology.containers@
  lost_by_ports:
    vpns: 12186fe8 f92ea183
  symptoms:
    topology.load_balancers: fleet
    topology.vpns: fleet
- breaks: connections
  certainty: direct evidence
  findings:
  - underlay.link.admin_up@gw1#eth2
  lost_by_ports:
    connections: c4be9286
  symptoms:
    underlay.link.oper_up: gw1
- breaks: connections dhcp outside tunnels
  certainty: direct evidence
  findings:
  - vm.tap.name@gw1#tap09d5a39d-35
  lost_by_ports:
    connections dhcp outside tunnels: 09d5a39d
- breaks: balancers
  certainty: direct evidence
  findings:
  - topology.load_balancers@
exit_code: 2
functions:
  balancers: broken
  changes: not_tested
  connections: broken on gw1
  dhcp: broken on gw1
  metadata: not_offered
  outside: broken on gw1
  tunnels: broken on gw1
  vpns: broken
not_checked:
  controller:
    underlay: time.offset
  fleet:
    topology: sync
notes: overlay.tunnel.tested
outcome: faults
vms:
  affected: 4
  fine: 2
warnings:
- api.auth@controller
- underlay.time.synced@compute1
- underlay.time.synced@controller
- underlay.time.synced@gw1
