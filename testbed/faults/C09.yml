---
id: C09
title: A compute host is not in a tunnel zone, and a security group blocks inbound ICMP
hosts: {A: compute}
expect:
  outcome: faults
  causes: [overlay.zone.member@A]
  never: [vm.path.trace, overlay.flow.drops]
  waits: {topology.sg.rules@A: a fleet run does not know which traffic should pass}
simulator:
  - {fault: S22, with: {A: A}}
  - {fault: S51, with: {A: A}}
lab: {impossible: the lab has no security groups}
