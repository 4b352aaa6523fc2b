---
id: C02
title: Dropped tunnel packets and a wrong AS number
expect: {outcome: faults, cards: 2}
simulator:
  - {fault: S05}
  - {fault: S44}
lab:
  parts: [S05, S44]
