causes:
- certainty: inferred
  findings:
  - underlay.addr.mask@zk1#172.16.0.11
  only_capacity: true
  quotes: zookeeper.log.errors
  symptoms:
    nsdb.zookeeper.connect: compute02 compute03 compute05 gw1 gw2
    zookeeper.followers: fleet
    zookeeper.mode: zk1
    zookeeper.peer_ports: zk1
    zookeeper.quorum: fleet
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: seen_working on compute01 compute02 compute03 compute04 compute05 gw1 gw2
outcome: faults
vms:
  fine: 29
