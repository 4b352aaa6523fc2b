exit_code: 0
functions:
  changes: not_tested
  connections: seen_working on gw1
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
outcome: unexplained
unexplained:
- agent.log.errors@compute1
vms:
  fine: 4
warnings:
- api.auth@controller
- underlay.firewall.ports@compute1#minion
- underlay.firewall.ports@compute1#tunnel
- underlay.time.synced@controller
