---
id: C03
title: A lost ZooKeeper quorum and a low MTU
hosts: {A: compute, Y: zookeeper, Z: zookeeper}
# Without the quorum the API tells no tunnel zone; that the interface takes less than others of its network is seen all the same.
expect:
  outcome: faults
  causes: [zookeeper.process@Y, zookeeper.process@Z, underlay.mtu.consistent@A]
  never: [overlay.host.alive, agent.process.midolman, underlay.mtu.path]
  cards: 2
simulator:
  - {fault: S35, with: {Y: Y, Z: Z}}
  - {fault: S09, with: {A: A}}
lab:
  hosts: {Y: zk1, Z: zk2, A: compute4}
  parts: [S35, S09]
