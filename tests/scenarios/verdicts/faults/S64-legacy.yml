causes:
- breaks: tunnels
  certainty: direct evidence
  findings:
  - underlay.link.flaps@compute1#eth1
  lost_by_ports:
    tunnels: 9485eb1b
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
  affected: 1
  fine: 11
  not_running: 1
