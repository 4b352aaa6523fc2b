---
id: S14
title: The Open vSwitch module is not loaded
hosts: {A: compute}
expect: {outcome: faults, causes: [underlay.kernel.ovs_loaded@A], never: [overlay.datapath.exists, agent.process.midolman]}
simulator:
  - {host: A, set: kernel.ovs_built_in, to: false}
  - {host: A, set: kernel.ovs_loaded, to: false}
lab: {impossible: kernel modules are shared by all hosts}
