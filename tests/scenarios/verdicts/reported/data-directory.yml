causes:
- certainty: direct evidence
  findings:
  - zookeeper.process@zk1
  only_capacity: true
  symptoms:
    nsdb.zookeeper.connect: api1 compute01 compute02 compute03 compute04 compute05
      gw1 gw2
    zookeeper.followers: fleet
    zookeeper.log.errors: zk2 zk3
    zookeeper.mode: zk1
    zookeeper.quorum: fleet
    zookeeper.ruok: zk1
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
