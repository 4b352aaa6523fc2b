causes:
- breaks: changes connections outside
  certainty: direct evidence
  findings:
  - underlay.route.peers@gw1#127.0.0.1
  lost_by_ports:
    changes connections outside: 2532f82f 624b860e 7e4c6bb0 b7c34030
  quotes: agent.log.errors
  symptoms:
    agent.flows.topology: gw1
    agent.log.errors: gw1
exit_code: 2
functions:
  changes: broken on gw1
  connections: broken on gw1
  dhcp: not_tested
  metadata: not_offered
  outside: broken on gw1
  tunnels: seen_working on compute1 gw1
not_checked:
  controller:
    underlay: time.offset
  fleet:
    topology: sync
notes: agent.flows.replayed
outcome: faults
vms:
  affected: 4
warnings:
- api.auth@controller
- underlay.route.default@gw1
- underlay.time.synced@controller
