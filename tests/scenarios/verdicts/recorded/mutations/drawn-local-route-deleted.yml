causes:
- breaks: outside tunnels
  certainty: direct evidence
  findings:
  - underlay.addr.tunnel_ip@compute1#198.18.0.11
  lost_by_ports:
    outside tunnels: e694aa37 ea95a7d8
  quotes: agent.log.errors
  symptoms:
    underlay.ping.peer: gw1
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: broken on compute1
  tunnels: broken on compute1
gaps: 1
not_checked:
  compute1:
    underlay: mtu.path ping.duplicates ping.peer
  fleet:
    topology: sync
notes: agent.flows.replayed overlay.tunnel.tested
outcome: faults
vms:
  affected: 2
  fine: 2
warnings:
- agent.process.uptime@compute1
- agent.process.uptime@gw1
- api.auth@controller
- underlay.time.synced@controller
