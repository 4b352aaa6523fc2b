causes:
- breaks: outside
  certainty: direct evidence
  findings:
  - topology.promises@
  lost_by_ports:
    outside: 15a6e4c0 203244a5 33920586 71b85d63 7edb3fab 8535bb01 9d59ce12 b853327f
      d42dedac e06089b3
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: broken
  tunnels: not_tested
not_checked:
  compute1:
    overlay: flow.drops flow.output_port
  node2:
    overlay: datapath.messages
    underlay: access.apparmor kernel.log kernel.messages
  node3:
    underlay: link.speed
notes: overlay.tunnel.tested
outcome: faults
vms:
  affected: 10
  not_running: 1
