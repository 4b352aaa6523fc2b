causes:
- breaks: changes connections
  certainty: direct evidence
  findings:
  - agent.flows.topology@compute1#tapfa8ea9d7-41
  lost_by_ports:
    changes connections: ef2d6fee fa8ea9d7
  quotes: agent.log.errors
exit_code: 2
functions:
  balancers: not_tested
  changes: broken on compute1
  connections: broken on compute1
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: seen_working on compute1 gw1
incomplete_hosts:
  compute1: partial
not_checked:
  controller:
    underlay: time.offset
notes: agent.flows.replayed
outcome: faults
unconfirmed:
- meta.host.answered@compute1
vms:
  affected: 2
  fine: 5
warnings:
- agent.bindings.flaps@gw1#tapc9d32325-ac
- agent.process.uptime@gw1
- meta.host.answered@compute1
- underlay.time.synced@compute1
- underlay.time.synced@controller
- underlay.time.synced@gw1
