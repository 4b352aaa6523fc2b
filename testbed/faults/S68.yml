---
id: S68
title: A backup keeps the disk of a ZooKeeper server busy
hosts: {A: zookeeper}
expect: {outcome: faults, causes: [underlay.resource.iowait@A], cards: 1}
simulator:
  - {host: A, set: machine.iowait, to: 0.45}
  - {host: A, set: zookeeper.latency_ms, to: [0, 900, 14000]}
