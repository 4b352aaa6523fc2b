causes:
- breaks: outside tunnels
  certainty: direct evidence
  findings:
  - underlay.addr.unique@compute1>node2#172.16.1.11
  - underlay.addr.unique@node2>compute1#172.16.1.11
  grouped_by: object
  lost_by_ports:
    tunnels: 9485eb1b 9d59ce12
  symptoms:
    underlay.identity.unique: compute1 node2
    underlay.ping.peer: node2
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: broken on node2
  tunnels: broken on compute1 node2
not_checked:
  compute1:
    overlay: flow.drops flow.output_port
  node2:
    overlay: datapath.messages
    underlay: access.apparmor kernel.log kernel.messages
    zookeeper: peer_ports
  node3:
    underlay: link.speed
notes: overlay.tunnel.tested
outcome: faults
vms:
  affected: 2
  fine: 3
  not_running: 1
warnings:
- nsdb.zookeeper.connect@compute1#172.16.1.11:2181
