causes:
- breaks: tunnels
  certainty: direct evidence
  findings:
  - underlay.link.aggregation@compute1#bond0
  lost_by_ports:
    tunnels: 15a6e4c0 71b85d63 7edb3fab d42dedac e06089b3
  symptoms:
    underlay.ping.quality: compute1 gw1 node2
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: broken on compute1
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
  affected: 5
  fine: 8
  not_running: 1
