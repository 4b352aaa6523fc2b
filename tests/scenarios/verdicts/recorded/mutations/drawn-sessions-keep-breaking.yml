causes:
- breaks: changes connections
  certainty: inferred
  findings:
  - nsdb.events.expired@compute1
  lost_by_ports:
    changes connections: 624b860e b7c34030
  quotes: agent.log.errors
exit_code: 2
functions:
  changes: broken on compute1
  connections: broken on compute1
  dhcp: not_tested
  metadata: not_offered
  outside: seen_working on gw1
  tunnels: not_tested
not_checked:
  compute1:
    agent: log.level
    overlay: datapath.flows
  controller:
    underlay: time.offset
  fleet:
    topology: sync
notes: agent.flows.replayed overlay.tunnel.tested
outcome: faults
vms:
  affected: 2
  fine: 2
warnings:
- api.auth@controller
- underlay.firewall.ports@compute1#minion
- underlay.firewall.ports@compute1#tunnel
- underlay.time.synced@controller
