exit_code: 0
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: seen_working on compute01 compute02 gw1 gw2
not_checked:
  compute01:
    underlay: link.speed
  compute03:
    overlay: flow.drops flow.output_port
  zk1:
    underlay: time.offset
  zk2:
    underlay: access.apparmor kernel.log kernel.messages
notes: overlay.tunnel.tested
outcome: healthy
vms:
  fine: 11
  not_running: 1
