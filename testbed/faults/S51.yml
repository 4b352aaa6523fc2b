---
id: S51
title: A security group blocks the ICMP traffic that is being traced
hosts: {A: compute}
expect: {outcome: healthy, never: [overlay.tunnel.oneway, overlay.flow.drops], waits: {topology.sg.rules@A: a fleet run does not know which traffic should pass}}
simulator:
  - {host: A, group_admits: [tcp, udp]}
lab: {impossible: the lab has no security groups}
