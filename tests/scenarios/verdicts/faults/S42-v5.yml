causes:
- certainty: direct evidence
  findings:
  - api.auth@node1
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: not_tested
not_checked:
  node1:
    api: same_cloud
  node2:
    overlay: datapath.messages flow.drops flow.output_port
    underlay: access.selinux kernel.log kernel.messages
  node3:
    underlay: link.speed
notes: overlay.tunnel.tested
outcome: faults
vms:
  fine: 4
  not_running: 1
