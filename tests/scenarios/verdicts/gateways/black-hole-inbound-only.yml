exit_code: 2
functions:
  changes: not_tested
  connections: seen_working on compute01 compute02 compute03 compute04 compute05
  dhcp: not_tested
  metadata: not_offered
  outside: unknown on gw1
  tunnels: seen_working on compute01 compute02 compute03 compute04 compute05 gw2
gaps: 2
not_checked:
  fleet:
    topology: sync
  gw1 gw2:
    bgp: uplink.delivery
notes: agent.flows.replayed agent.packets.processed overlay.tunnel.tested
outcome: incomplete
vms:
  unknown: 45
