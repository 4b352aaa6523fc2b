causes:
- breaks: tunnels
  certainty: inferred
  findings:
  - underlay.addr.mask@compute2#172.16.2.12
  lost_by_ports:
    tunnels: 37ba5b84 abcd936d f7a0cf6b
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
  affected: 3
  fine: 10
  not_running: 1
