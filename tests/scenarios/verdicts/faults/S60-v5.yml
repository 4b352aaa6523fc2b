causes:
- breaks: tunnels
  certainty: inferred
  findings:
  - overlay.tunnel.large@compute2>gw1#172.16.1.12
  - overlay.tunnel.large@compute2>node2#172.16.1.11
  - overlay.tunnel.large@gw1>compute2#172.16.2.12
  - overlay.tunnel.large@gw1>node3#172.16.2.11
  - overlay.tunnel.large@node2>compute2#172.16.2.12
  - overlay.tunnel.large@node2>node3#172.16.2.11
  - overlay.tunnel.large@node3>gw1#172.16.1.12
  - overlay.tunnel.large@node3>node2#172.16.1.11
  grouped_by: path
  lost_by_ports:
    tunnels: 203244a5 33920586 37ba5b84 8535bb01 9d59ce12 abcd936d b853327f f7a0cf6b
  symptoms:
    overlay.tunnel.delivery: compute2 gw1 node2 node3
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: broken on compute2 gw1 node3
not_checked:
  compute1:
    overlay: flow.drops flow.output_port
  compute2:
    underlay: link.speed
  compute2 gw1 node2 node3:
    overlay: tunnel.delivery tunnel.destination tunnel.large
  node3:
    overlay: datapath.messages
    underlay: access.selinux kernel.log kernel.messages
notes: overlay.tunnel.tested
outcome: faults
vms:
  affected: 8
  fine: 5
  not_running: 1
