---
id: S36
title: Two ZooKeeper servers have the same myid
hosts: {Y: zookeeper, Z: zookeeper}
expect: {outcome: faults, causes: [zookeeper.config.ensemble@Z], never: [zookeeper.mode, zookeeper.quorum]}
simulator:
  - {host: Z, set: zookeeper.my_id, to: $Y.zookeeper.my_id}
lab:
  hosts: {Z: zk2}
  inject:
    - {on: zk2, run: echo 1 >/var/lib/zookeeper/myid; /opt/lab/service zookeeper stop; sleep 1; /opt/lab/service zookeeper start}
  undo:
    - {on: zk2, run: echo 2 >/var/lib/zookeeper/myid; /opt/lab/service zookeeper stop; sleep 1; /opt/lab/service zookeeper start}
  evidence:
    - on: zk2
      item: zookeeper.config
      healthy: '^### myid\n2$'
      broken: '^### myid\n1$'
    - on: zk2
      item: zookeeper.srvr
      healthy: '^Mode: (leader|follower)$'
  settle_seconds: 15
  proof_shows: '^zk2 [^|]*\|[^|]*"my_id": 1\b'
