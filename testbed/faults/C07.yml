---
id: C07
title: A mismatched kernel module and no time source on one host
hosts: {A: compute}
expect: {outcome: faults, causes: [underlay.kernel.ovs_matches@A], warnings: [underlay.time.sources@A], never: [overlay.datapath.exists, underlay.time.fleet]}
simulator:
  - {fault: S15, with: {A: A}}
  - {fault: S18, with: {A: A}}
lab: {impossible: all hosts share one kernel}
