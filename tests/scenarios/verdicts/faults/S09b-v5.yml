causes:
- breaks: outside
  certainty: direct evidence
  findings:
  - underlay.mtu.uplink@node2#eth2
  lost_by_ports:
    outside: 9d59ce12
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: broken on node2
  tunnels: not_tested
not_checked:
  node2:
    overlay: datapath.messages flow.drops flow.output_port
    underlay: access.selinux kernel.log kernel.messages
  node3:
    underlay: link.speed
notes: overlay.tunnel.tested
outcome: faults
vms:
  affected: 1
  fine: 3
  not_running: 1
