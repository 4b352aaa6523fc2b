causes:
- breaks: outside tunnels
  certainty: direct evidence
  findings:
  - underlay.route.default@gw2
  symptoms:
    nsdb.cassandra.connect: gw2
    nsdb.zookeeper.connect: gw2
    overlay.tunnel.delivery: gw2
    underlay.route.peers: gw2
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: broken on gw2
  tunnels: broken on gw2
gaps: 2
not_checked:
  compute01 compute02 compute04 compute05 gw1 gw2:
    underlay: ping.peer
  gw2:
    underlay: mtu.path mtu.server ping.duplicates ping.server
outcome: faults
vms:
  fine: 29
