causes:
- breaks: outside tunnels
  certainty: inferred
  findings:
  - underlay.firewall.ports@compute1#tunnel
  lost_by_ports:
    outside tunnels: e694aa37 f92ea183
exit_code: 2
functions:
  changes: not_tested
  connections: unknown on compute1
  dhcp: not_tested
  metadata: not_offered
  outside: broken on compute1
  tunnels: broken on compute1
gaps: 1
not_checked:
  compute1:
    underlay: firewall.ports
  controller:
    underlay: time.offset
  fleet:
    topology: sync
notes: agent.flows.replayed overlay.tunnel.tested
outcome: faults
vms:
  affected: 2
  fine: 2
warnings:
- api.auth@controller
- underlay.time.synced@compute1
- underlay.time.synced@controller
- underlay.time.synced@gw1
