---
id: S75
title: An Open vSwitch tool has switched a datapath to per-CPU upcalls
hosts: {A: compute}
expect: {outcome: faults, causes: [overlay.datapath.upcalls@A], never: [overlay.datapath.lost]}
simulator:
  - {host: A, set: datapath.user_features, to: 9}
  - {host: A, set: datapath.more_misses, to: 400}
  - {host: A, set: datapath.more_lost, to: 400}
lab: {impossible: it needs a kernel datapath; tests/kernel injects it}
