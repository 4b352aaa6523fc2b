---
id: S38b
title: A ZooKeeper server has a persistent request backlog
hosts: {Z: zookeeper}
expect: {outcome: faults, causes: [zookeeper.outstanding@Z]}
simulator:
  - {host: Z, set: zookeeper.outstanding, to: 80}
  - {host: Z, set: zookeeper.outstanding_again, to: 95}
