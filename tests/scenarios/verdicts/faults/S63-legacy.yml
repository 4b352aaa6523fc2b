causes:
- breaks: tunnels
  certainty: inferred
  findings:
  - underlay.link.speed@compute2#eth1
  lost_by_ports:
    tunnels: 17dc89db 2adfe0a8 3c94392f 8ad28c87 9e4b9193 db4f5c87 dfded20e
  symptoms:
    underlay.ping.quality: compute2 node2 node3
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
  node3:
    overlay: datapath.messages
    underlay: access.selinux kernel.log kernel.messages
notes: overlay.tunnel.tested underlay.ping.quality
outcome: faults
vms:
  affected: 7
  fine: 5
  not_running: 1
