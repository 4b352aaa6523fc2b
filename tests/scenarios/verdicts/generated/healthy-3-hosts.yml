exit_code: 0
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: not_tested
not_checked:
  node1:
    underlay: link.speed
  node2:
    overlay: flow.drops flow.output_port
    underlay: time.offset
  node3:
    overlay: datapath.messages
    underlay: access.apparmor kernel.log kernel.messages
notes: overlay.tunnel.tested
outcome: healthy
vms:
  fine: 7
  not_running: 1
