causes:
- breaks: tunnels
  certainty: inferred
  findings:
  - underlay.route.unusual@compute02#172.16.1.14
  lost_by_ports:
    tunnels: 17081496 58433096 843a6375 cfdf0e9a
  symptoms:
    nsdb.cassandra.connect: compute02
    nsdb.zookeeper.connect: compute02
    overlay.tunnel.delivery: compute02
    underlay.ping.peer: compute02
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: broken on compute02
gaps: 1
not_checked:
  compute01 compute03 compute04 gw2:
    underlay: ping.peer
outcome: faults
vms:
  affected: 4
  fine: 25
