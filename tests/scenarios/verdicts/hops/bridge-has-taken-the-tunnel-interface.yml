causes:
- breaks: outside tunnels
  certainty: inferred
  findings:
  - underlay.link.standalone@gw1#eth2
  lost_by_ports:
    outside tunnels: 2532f82f 624b860e 7e4c6bb0 b7c34030
  symptoms:
    underlay.neigh.peers: compute1
    underlay.ping.peer: compute1 gw1
exit_code: 2
functions:
  changes: not_tested
  connections: seen_working on compute1 gw1
  dhcp: not_tested
  metadata: not_offered
  outside: broken on gw1
  tunnels: broken on gw1
not_checked:
  controller:
    underlay: time.offset
  fleet:
    topology: sync
notes: agent.flows.replayed overlay.tunnel.tested
outcome: faults
vms:
  affected: 4
warnings:
- api.auth@controller
- underlay.time.synced@controller
