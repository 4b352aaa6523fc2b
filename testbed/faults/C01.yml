---
id: C01
title: A pulled cable and a stopped ZooKeeper server
# As of its parts.
expect: {outcome: faults}
simulator:
  - {fault: S01}
  - {fault: S34}
lab:
  # In the smallest of fleets the two take the quorum together.
  expect: {cards: 2}
  parts: [S01, S34]
