causes:
- breaks: tunnels
  certainty: direct evidence
  findings:
  - underlay.link.aggregation@node3#bond0
  lost_by_ports:
    tunnels: 17918749 c0c8e729 ef0f1be8
  symptoms:
    underlay.ping.quality: compute2 gw1 node3
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: broken on node3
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
  fine: 9
  not_running: 1
