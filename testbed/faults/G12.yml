---
id: G12
title: The network drops the flow state of a busy cloud
generation: v5
hosts: {A: gateway, B: gateway}
expect: {outcome: faults, causes: ["overlay.flow_state.delivery@*"], never: [bgp.uplink.delivery, overlay.tunnel.delivery], cards: 1}
simulator:
  - {host: A, traffic: {flow_state_dropped_from: all}}
