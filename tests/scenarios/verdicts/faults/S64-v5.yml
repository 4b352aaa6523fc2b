causes:
- breaks: tunnels
  certainty: direct evidence
  findings:
  - underlay.link.flaps@compute2#eth1
  lost_by_ports:
    tunnels: 37ba5b84 abcd936d f7a0cf6b
  symptoms:
    underlay.ping.quality: compute2 gw1 node2 node3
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
