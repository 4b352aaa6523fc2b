causes:
- breaks: balancers vpns
  certainty: direct evidence
  findings:
  - topology.containers@
  lost_by_ports:
    vpns: 09d5a39d 12186fe8 f92ea183
  symptoms:
    topology.load_balancers: fleet
    topology.vpns: fleet
exit_code: 2
functions:
  balancers: broken
  changes: not_tested
  connections: seen_working on compute1 gw1
  dhcp: not_tested
  metadata: not_offered
  outside: seen_working on gw1
  tunnels: seen_working on compute1 gw1
  vpns: broken
not_checked:
  controller:
    underlay: time.offset
  fleet:
    topology: sync
notes: agent.flows.replayed
outcome: faults
vms:
  affected: 3
  fine: 3
warnings:
- api.auth@controller
- underlay.time.synced@compute1
- underlay.time.synced@controller
- underlay.time.synced@gw1
