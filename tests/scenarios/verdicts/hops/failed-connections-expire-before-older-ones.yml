exit_code: 2
functions:
  changes: not_tested
  connections: seen_working on compute1 gw1
  dhcp: not_tested
  metadata: not_offered
  outside: unknown on gw1
  tunnels: not_tested
gaps: 1
not_checked:
  fleet:
    topology: sync
  gw1:
    bgp: uplink.delivery
notes: agent.flows.replayed overlay.tunnel.tested
outcome: incomplete
vms:
  unknown: 4
warnings:
- api.auth@controller
- underlay.time.synced@controller
