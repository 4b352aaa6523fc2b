exit_code: 0
functions:
  changes: not_tested
  connections: seen_working on compute1 gw1
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: seen_working on compute1 gw1
not_checked:
  fleet:
    topology: sync
notes: agent.flows.replayed overlay.flow.drops
outcome: healthy
vms:
  fine: 4
warnings:
- api.auth@controller
- bgp.uplink.admission@gw1#eth1
