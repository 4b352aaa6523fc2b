causes:
- breaks: outside tunnels
  certainty: inferred
  findings:
  - underlay.firewall.ports@gw1#tunnel
  lost_by_ports:
    outside tunnels: bbddbd57 d384a947 e694aa37 ea95a7d8
exit_code: 2
functions:
  changes: not_tested
  connections: seen_working on compute1 gw1
  dhcp: not_tested
  metadata: not_offered
  outside: broken on gw1
  tunnels: broken on gw1
gaps: 1
not_checked:
  fleet:
    topology: sync
  gw1:
    bgp: uplink.delivery
notes: agent.flows.replayed overlay.tunnel.tested
outcome: faults
vms:
  affected: 4
warnings:
- api.auth@controller
- underlay.time.synced@controller
