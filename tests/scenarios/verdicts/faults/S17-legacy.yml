causes:
- certainty: direct evidence
  findings:
  - underlay.access.apparmor@node3
  symptoms:
    vm.tap.up: node3
exit_code: 2
functions:
  changes: not_tested
  connections: unknown on node3
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: not_tested
gaps: 1
not_checked:
  node2:
    overlay: datapath.messages flow.drops flow.output_port
    underlay: access.selinux kernel.log kernel.messages
  node3:
    underlay: link.speed
notes: overlay.tunnel.tested
outcome: faults
vms:
  fine: 2
  not_running: 1
  unknown: 1
