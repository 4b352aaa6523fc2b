---
id: S50
title: A VM's port is bound to a different host than in Nova
hosts: {A: compute, B: compute}
expect: {outcome: faults, causes: [topology.port.bound@A], never: [vm.tap.datapath, vm.path.trace]}
simulator:
  - {host: A, set: vms.0.bound_to, to: $B.agent.host_id}
lab: {impossible: no command reads Nova's bindings}
