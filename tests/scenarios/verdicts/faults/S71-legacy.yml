causes:
- breaks: tunnels
  certainty: inferred
  findings:
  - underlay.addr.mask@compute2#172.16.2.12
  lost_by_ports:
    tunnels: 17dc89db 2adfe0a8 3c94392f 8ad28c87 9e4b9193 db4f5c87 dfded20e
  symptoms:
    nsdb.cassandra.connect: compute2
    nsdb.zookeeper.connect: compute2
    underlay.ping.peer: compute1 compute2 gw1 node2
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: broken on compute2
not_checked:
  compute1:
    overlay: flow.drops flow.output_port
  compute2:
    underlay: link.speed
  node3:
    overlay: datapath.messages
    underlay: access.selinux kernel.log kernel.messages
notes: overlay.tunnel.tested
outcome: faults
vms:
  affected: 7
  fine: 5
  not_running: 1
