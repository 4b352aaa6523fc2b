exit_code: 0
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: not_tested
not_checked:
  cas3 compute02 compute03:
    underlay: access.apparmor kernel.log kernel.messages
  compute02 compute03:
    overlay: datapath.messages
  compute03:
    underlay: time.offset
  compute09 compute14 compute16:
    underlay: link.speed
  compute18:
    overlay: flow.drops flow.output_port
notes: overlay.tunnel.tested
outcome: healthy
vms:
  fine: 92
  not_running: 5
