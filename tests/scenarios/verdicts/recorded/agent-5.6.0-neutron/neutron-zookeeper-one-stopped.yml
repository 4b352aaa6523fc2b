causes:
- certainty: direct evidence
  findings:
  - zookeeper.process@db2
  only_capacity: true
  symptoms:
    nsdb.zookeeper.connect: db1 hv1 hv2
    zookeeper.followers: fleet
    zookeeper.mode: db2
    zookeeper.quorum: fleet
    zookeeper.ruok: db2
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_tested
  outside: not_tested
  tunnels: seen_working on hv1 hv2
not_checked:
  db1 db2 db3:
    underlay: kernel.log kernel.messages
  fleet:
    topology: containers load_balancers vpns
outcome: faults
vms:
  fine: 5
warnings:
- api.auth@db1
