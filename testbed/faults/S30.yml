---
id: S30
title: An agent loses one packet in twenty
hosts: {A: compute}
expect: {outcome: faults, causes: [overlay.datapath.lost@A]}
simulator:
  - {host: A, set: datapath.more_misses, to: 4000}
  - {host: A, set: datapath.more_hits, to: 9000}
  - {host: A, set: datapath.more_lost, to: 210}
lab: {impossible: the stand-in has no packet workers}
