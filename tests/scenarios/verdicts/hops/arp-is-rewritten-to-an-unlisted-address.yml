causes:
- breaks: outside tunnels
  certainty: direct evidence
  findings:
  - underlay.link.filter@compute1#eth0
  - underlay.link.filter@compute1#eth2
  grouped_by: host
  lost_by_ports:
    outside tunnels: e694aa37 ea95a7d8
  symptoms:
    overlay.tunnel.delivery: compute1
    underlay.ping.peer: compute1 gw1
    underlay.ping.quality: gw1
exit_code: 2
functions:
  changes: not_tested
  connections: seen_working on compute1 gw1
  dhcp: not_tested
  metadata: not_offered
  outside: broken on compute1
  tunnels: broken on compute1
not_checked:
  fleet:
    topology: sync
notes: agent.flows.replayed
outcome: faults
vms:
  affected: 2
  fine: 2
warnings:
- api.auth@controller
- underlay.time.synced@controller
