---
id: S29b
title: A VM's port is also in the binding list of a second host
hosts: {A: compute, B: compute}
generation: legacy
# The port itself names one host, and the other agents send by that.
expect:
  outcome: healthy
  warnings: [agent.bindings.agree@A]
  never: [vm.tap.name, overlay.datapath.bound_ports, agent.bindings.port_active]
simulator:
  - {host: B, bind_again: $A.vms.0}
