causes:
- breaks: changes connections
  certainty: direct evidence
  findings:
  - agent.flows.topology@compute1#tap9a56d4f9-e1
  - agent.flows.topology@compute1#tapfa8ea9d7-41
  grouped_by: host
  lost_by_ports:
    changes connections: 489150ca 9a56d4f9 fa8ea9d7
exit_code: 2
functions:
  balancers: not_tested
  changes: broken on compute1
  connections: broken on compute1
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
  affected: 3
  fine: 4
warnings:
- agent.bindings.flaps@gw1#tapc9d32325-ac
- agent.process.uptime@gw1
- underlay.time.synced@compute1
- underlay.time.synced@controller
- underlay.time.synced@gw1
