causes:
- certainty: direct evidence
  findings:
  - zookeeper.disk@zk3#/var/lib/zookeeper
  only_capacity: true
  symptoms:
    nsdb.zookeeper.connect: api1 compute01 compute02 compute03 compute04 compute05
      compute06 gw1 gw2
    zookeeper.followers: fleet
    zookeeper.log.errors: zk1 zk2
    zookeeper.mode: zk3
    zookeeper.process: zk3
    zookeeper.quorum: fleet
    zookeeper.ruok: zk3
- certainty: direct evidence
  findings:
  - cassandra.process@cas1
  only_capacity: true
  symptoms:
    cassandra.native_port: cas1
    cassandra.ring: cas1
    nsdb.cassandra.connect: compute01 compute02 compute03 compute04 compute05 compute06
      gw1 gw2
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: not_tested
not_checked:
  api1 cas2:
    underlay: time.offset
  cas3:
    underlay: access.selinux
  cas3 compute03:
    underlay: kernel.log kernel.messages
  compute01:
    overlay: flow.drops flow.output_port
  compute03:
    overlay: datapath.messages
    underlay: access.apparmor
  compute03 compute04:
    underlay: link.speed
notes: overlay.tunnel.tested
outcome: faults
vms:
  fine: 33
  not_running: 1
