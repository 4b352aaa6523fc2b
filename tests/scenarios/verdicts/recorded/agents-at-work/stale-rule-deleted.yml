causes:
- breaks: changes connections
  certainty: direct evidence
  findings:
  - agent.flows.topology@gw1#eth1
  lost_by_ports:
    changes connections: 489150ca
  quotes: agent.log.errors
exit_code: 2
functions:
  balancers: not_tested
  changes: broken on gw1
  connections: broken on gw1
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: seen_working on compute1 gw1
not_checked:
  controller:
    underlay: time.offset
notes: agent.flows.replayed
outcome: faults
vms:
  affected: 1
  fine: 6
warnings:
- agent.process.uptime@gw1
- underlay.time.synced@compute1
- underlay.time.synced@controller
- underlay.time.synced@gw1
