---
id: G13
title: The network drops the tunnel between a busy compute host and one gateway
generation: v5
hosts: {A: compute, B: gateway, C: gateway}
expect: {outcome: faults, causes: ["overlay.tunnel.delivery@*"], never: [bgp.uplink.delivery, overlay.flow_state.delivery], cards: 1}
simulator:
  - {host: A, traffic: {}}
  - {host: A, drop_tunnels: $B}
  - {host: B, drop_tunnels: $A}
