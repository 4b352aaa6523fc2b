---
id: S74
title: The disk of a ZooKeeper server has become read-only, and the server has exited
hosts: {A: zookeeper}
expect: {outcome: faults, causes: [underlay.kernel.messages@A], cards: 1}
simulator:
  - {host: A, set: missing_tools, to: []}
  - {host: A, set: machine.kernel_log, to: [[610, 'EXT4-fs (sda1): Remounting filesystem read-only']]}
  - {host: A, set: zookeeper.running, to: false}
