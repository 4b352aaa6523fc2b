causes:
- breaks: outside
  certainty: direct evidence
  findings:
  - agent.process.midolman@gw1
  - agent.process.midolman@gw2
  grouped_by: group
  symptoms:
    agent.bindings.port_active: gw1 gw2
    bgp.process: gw1 gw2
    bgp.redundancy: fleet
    nsdb.zookeeper.session: gw1 gw2
    overlay.host.alive: gw1 gw2
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: broken on gw1 gw2
  tunnels: seen_working on compute01 compute02 compute03 compute04 compute05
gaps: 2
not_checked:
  gw1 gw2:
    bgp: neigh peer.address prefixes session session.stable
notes: overlay.tunnel.tested
out_of_service: gw1 gw2
outcome: faults
vms:
  fine: 29
