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
    overlay: datapath.messages flow.drops flow.output_port
    underlay: access.apparmor kernel.log kernel.messages
  compute2:
    underlay: link.speed
notes: overlay.tunnel.tested
outcome: healthy
vms:
  fine: 13
  not_running: 1
warnings:
- underlay.link.speed@compute1#eth1
- underlay.time.timezone@compute1
