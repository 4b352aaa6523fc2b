causes:
- breaks: connections dhcp outside tunnels
  certainty: inferred
  findings:
  - agent.packets.processed@compute1
  lost_by_ports:
    connections dhcp outside tunnels: 458a3563 9a56d4f9 ef2d6fee fa8ea9d7
exit_code: 2
functions:
  balancers: not_tested
  changes: not_tested
  connections: broken on compute1
  dhcp: broken on compute1
  metadata: not_offered
  outside: broken on compute1
  tunnels: broken on compute1
not_checked:
  controller:
    underlay: time.offset
notes: agent.flows.replayed overlay.tunnel.tested
outcome: faults
vms:
  affected: 4
  fine: 3
warnings:
- agent.process.uptime@compute1
- agent.process.uptime@gw1
- underlay.time.synced@compute1
- underlay.time.synced@controller
- underlay.time.synced@gw1
