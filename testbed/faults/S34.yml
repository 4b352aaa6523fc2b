---
id: S34
title: One ZooKeeper server is stopped
hosts: {Z: zookeeper}
expect: {outcome: faults, causes: [zookeeper.process@Z], never: [zookeeper.quorum, nsdb.zookeeper.connect, zookeeper.ruok]}
simulator:
  - {host: Z, set: zookeeper.running, to: false}
lab:
  hosts: {Z: zk1}
  inject:
    - {on: zk1, run: /opt/lab/service zookeeper stop}
  undo:
    - {on: zk1, run: /opt/lab/service zookeeper start}
  evidence:
    - on: zk1
      item: agent.processes
      healthy: 'QuorumPeerMain'
    - on: compute1
      item: nsdb.zookeeper_connect
      healthy: '^connect 172\.16\.1\.11 2181 open$'
      broken: '^connect 172\.16\.1\.11 2181 refused$'
  settle_seconds: 15
  proof_shows: '^stopped$'
