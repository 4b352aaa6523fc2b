---
id: S15
title: The Open vSwitch module was built for another kernel
hosts: {A: compute}
expect: {outcome: faults, causes: [underlay.kernel.ovs_matches@A], never: [underlay.kernel.ovs_loaded, overlay.datapath.exists]}
simulator:
  - {host: A, set: kernel.ovs_built_in, to: false}
  - {host: A, set: kernel.ovs_loaded, to: false}
  - {host: A, set: kernel.ovs_release, to: 3.13.0-22-generic}
lab: {impossible: all hosts share one kernel}
