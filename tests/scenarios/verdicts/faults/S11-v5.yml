causes:
- breaks: tunnels
  certainty: inferred
  findings:
  - underlay.ping.quality@compute1>gw1#172.16.1.12
  - underlay.ping.quality@compute1>node2#172.16.1.11
  - underlay.ping.quality@gw1>compute1#172.16.0.12
  - underlay.ping.quality@node2>compute1#172.16.0.12
  grouped_by: host
  lost_by_ports:
    tunnels: 15a6e4c0 71b85d63 7edb3fab d42dedac e06089b3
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
