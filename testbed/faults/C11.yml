---
id: C11
title: A full ZooKeeper disk and a stopped Cassandra node
expect: {outcome: faults, cards: 2}
simulator:
  - {fault: S21}
  - {fault: S39}
lab:
  parts: [S21, S39]
