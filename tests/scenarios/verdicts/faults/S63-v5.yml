causes:
- breaks: tunnels
  certainty: inferred
  findings:
  - underlay.link.speed@compute2#eth1
  lost_by_ports:
    tunnels: 37ba5b84 abcd936d f7a0cf6b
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
  affected: 3
  fine: 10
  not_running: 1
