causes:
- breaks: connections
  certainty: direct evidence
  findings:
  - underlay.link.admin_up@gw1#eth2
  lost_by_ports:
    connections: c4be9286
  quotes: agent.log.errors overlay.datapath.messages
  symptoms:
    underlay.link.oper_up: gw1
exit_code: 2
functions:
  balancers: not_tested
  changes: not_tested
  connections: broken on gw1
  dhcp: not_tested
  metadata: not_offered
  outside: seen_working on gw1
  tunnels: seen_working on compute1 gw1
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
