exit_code: 0
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: not_tested
not_checked:
  api1 compute02:
    underlay: time.offset
  compute03:
    underlay: link.speed
  compute04:
    overlay: datapath.messages
    underlay: access.apparmor kernel.log kernel.messages
  gw2:
    overlay: flow.drops flow.output_port
  zk1 zk2 zk3:
    zookeeper: log.errors
notes: overlay.tunnel.tested
outcome: healthy
vms:
  fine: 29
  not_running: 1
