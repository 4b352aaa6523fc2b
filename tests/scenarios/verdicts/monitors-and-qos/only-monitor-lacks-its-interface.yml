causes:
- certainty: direct evidence
  findings:
  - vm.tap.name@gw1#ec6ef230_hm_dp
  quotes: underlay.kernel.log
exit_code: 2
functions:
  balancers: not_tested
  changes: not_tested
  connections: seen_working on compute1 gw1
  dhcp: not_tested
  metadata: not_offered
  outside: seen_working on gw1
  tunnels: seen_working on compute1 gw1
not_checked:
  controller:
    underlay: time.offset
  fleet:
    topology: sync
notes: agent.flows.replayed
outcome: faults
vms:
  fine: 4
warnings:
- api.auth@controller
- underlay.packets.discarded@compute1#htbDrops
- underlay.packets.discarded@gw1#htbDrops
- underlay.time.synced@compute1
- underlay.time.synced@controller
- underlay.time.synced@gw1
