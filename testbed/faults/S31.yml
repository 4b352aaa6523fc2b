---
id: S31
title: The flow table of an agent is full
hosts: {A: compute}
expect: {outcome: faults, causes: [overlay.datapath.flows@A], never: [overlay.datapath.hit_ratio, overlay.datapath.lost]}
simulator:
  - {host: A, set: datapath.flows, to: 20000}
  - {host: A, set: agent.max_flow_count, to: 20000}
lab: {impossible: the stand-in has no flow limit}
