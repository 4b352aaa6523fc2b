---
id: S21b
title: The disk of a ZooKeeper server is full, and the server runs but does not respond
hosts: {Z: zookeeper}
expect: {outcome: faults, causes: [zookeeper.disk@Z], never: [zookeeper.ruok, zookeeper.mode, nsdb.zookeeper.connect]}
simulator:
  - {host: Z, set: filesystems./var/lib/zookeeper.used_ratio, to: 1.0}
  - {host: Z, set: zookeeper.can_write, to: false}
