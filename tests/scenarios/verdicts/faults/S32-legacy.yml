causes:
- breaks: tunnels
  certainty: inferred
  findings:
  - overlay.tunnel.errors@node3#tnvxlan-overlay
  lost_by_ports:
    tunnels: 17918749 ef0f1be8
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: broken on node3
gaps: 1
not_checked:
  node2:
    overlay: datapath.messages flow.drops flow.output_port tunnel.balance
    underlay: access.selinux kernel.log kernel.messages
  node3:
    underlay: link.speed
notes: overlay.tunnel.tested
outcome: faults
vms:
  affected: 2
  fine: 1
  not_running: 1
warnings:
- overlay.tunnel.traffic@node3#tnvxlan-overlay
