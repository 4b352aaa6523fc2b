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
out_of_service: node1
outcome: healthy
vms:
  fine: 12
  not_running: 1
