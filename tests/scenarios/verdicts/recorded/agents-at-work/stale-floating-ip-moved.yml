causes:
- breaks: changes connections
  certainty: direct evidence
  findings:
  - agent.flows.topology@gw1#eth1
  - agent.flows.topology@gw1#tapc9d32325-ac
  grouped_by: host
  lost_by_ports:
    changes connections: c9d32325 ef2d6fee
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
notes: agent.flows.replayed overlay.flow.drops
outcome: faults
vms:
  affected: 2
  fine: 5
warnings:
- agent.bindings.flaps@gw1#tapc9d32325-ac
- agent.process.uptime@gw1
- underlay.time.synced@compute1
- underlay.time.synced@controller
- underlay.time.synced@gw1
