exit_code: 0
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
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
outcome: healthy
vms:
  fine: 10
  not_running: 1
warnings:
- underlay.identity.unique@compute1
- underlay.identity.unique@node3
