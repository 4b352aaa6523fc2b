causes:
- breaks: connections dhcp outside tunnels
  certainty: direct evidence
  findings:
  - vm.tap.name@gw1#tap09d5a39d-35
  lost_by_ports:
    connections dhcp outside tunnels: 09d5a39d
  quotes: agent.log.errors
exit_code: 2
functions:
  balancers: not_tested
  changes: not_tested
  connections: broken on gw1
  dhcp: broken on gw1
  metadata: not_offered
  outside: broken on gw1
  tunnels: broken on gw1
  vpns: not_tested
not_checked:
  controller:
    underlay: time.offset
  fleet:
    topology: sync
notes: agent.flows.replayed
outcome: faults
vms:
  affected: 1
  fine: 5
warnings:
- api.auth@controller
- underlay.time.synced@compute1
- underlay.time.synced@controller
- underlay.time.synced@gw1
