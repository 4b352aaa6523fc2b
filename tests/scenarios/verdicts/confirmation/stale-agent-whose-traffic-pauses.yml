exit_code: 2
functions:
  balancers: not_tested
  changes: unknown on gw1
  connections: unknown on gw1
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: seen_working on compute1 gw1
gaps: 1
not_checked:
  controller:
    underlay: time.offset
  gw1:
    agent: flows.topology
notes: agent.flows.replayed
outcome: incomplete
provisional:
- agent.flows.topology@gw1#eth1
vms:
  unknown: 7
warnings:
- agent.process.uptime@gw1
- underlay.time.synced@compute1
- underlay.time.synced@controller
- underlay.time.synced@gw1
