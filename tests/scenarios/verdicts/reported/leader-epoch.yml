causes:
- certainty: inferred
  findings:
  - zookeeper.mode@zk1
  only_capacity: true
exit_code: 2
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
notes: overlay.tunnel.tested
outcome: faults
vms:
  fine: 29
  not_running: 1
warnings:
- zookeeper.clients_present@compute01
- zookeeper.clients_present@compute04
- zookeeper.quorum@
