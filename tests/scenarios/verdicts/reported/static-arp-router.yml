causes:
- breaks: tunnels
  certainty: inferred
  findings:
  - underlay.neigh.static@compute04#172.16.0.1
  lost_by_ports:
    tunnels: 04889b98 1df40663 35a3d8b1 92ab5649 9997c22a 9e60ea97 f5d5e090
  symptoms:
    nsdb.cassandra.connect: compute04
    nsdb.zookeeper.connect: compute04
    underlay.ping.peer: compute02 compute03 compute04 compute05 gw1 gw2
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: broken on compute04
gaps: 1
not_checked:
  api1 compute02:
    underlay: time.offset
  compute03:
    underlay: link.speed
  compute04:
    overlay: datapath.messages
    underlay: access.apparmor kernel.log kernel.messages
  fleet:
    underlay: paths.tested
  gw2:
    overlay: flow.drops flow.output_port
notes: overlay.tunnel.tested
outcome: faults
provisional:
- underlay.paths.tested@#tz1
vms:
  affected: 7
  fine: 22
  not_running: 1
