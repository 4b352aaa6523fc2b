---
id: G11
title: The upstream router keeps its session with a busy gateway and forwards nothing
generation: v5
hosts: {A: gateway, B: gateway}
expect: {outcome: faults, causes: ["bgp.uplink.delivery@A"], never: [overlay.flow_state.delivery, overlay.tunnel.delivery], cards: 1}
simulator:
  - {host: A, traffic: {upstream_drops_from: $A.name, upstream_drops_to: $A.name}}
