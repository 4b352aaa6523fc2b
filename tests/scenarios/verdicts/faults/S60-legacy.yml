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
    tunnels: 17918749 17dc89db 2adfe0a8 3c94392f 8ad28c87 9d59ce12 9e4b9193 c0c8e729
      db4f5c87 dfded20e ef0f1be8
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
  affected: 11
  fine: 1
  not_running: 1
