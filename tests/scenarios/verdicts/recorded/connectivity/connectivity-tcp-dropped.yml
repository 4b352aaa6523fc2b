causes:
- breaks: outside
  certainty: inferred
  findings:
  - connectivity.tunnel.protocols@compute1>gw1
  - connectivity.tunnel.protocols@compute2>gw1
  - connectivity.tunnel.protocols@gw1>compute1
  - connectivity.tunnel.protocols@gw1>compute2
  grouped_by: host
exit_code: 2
functions:
  changes: seen_working on compute1 compute2 gw1
  connections: seen_working on compute1 compute2 gw1
  dhcp: seen_working on compute1 compute2 gw1
  metadata: not_offered
  outside: broken on gw1
  tunnels: seen_working on compute1 compute2
ignored_waivers: meta.waiver.unused
not_checked:
  fleet:
    topology: load_balancers
  nsdb1:
    underlay: time.offset
notes: agent.packets.processed connectivity.times
outcome: faults
waived:
- underlay.time.synced@compute1
- underlay.time.synced@compute2
- underlay.time.synced@gw1
- underlay.time.synced@nsdb1
waived_causes:
- certainty: inferred
  findings:
  - underlay.time.synced@compute1
  - underlay.time.synced@compute2
  - underlay.time.synced@gw1
  - underlay.time.synced@nsdb1
  grouped_by: fleet
warnings:
- api.auth@nsdb1
- underlay.packets.discarded@gw1
