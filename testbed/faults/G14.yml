---
id: G14
title: The network drops the tunnel between two gateways, one of which has a busy VM
generation: v5
hosts: {A: gateway, B: gateway}
expect: {outcome: faults, causes: ["overlay.tunnel.delivery@*"], never: [bgp.uplink.delivery, overlay.flow_state.delivery], cards: 1}
simulator:
  - {host: A, traffic: {}}
  - {host: A, take_vms: 1}
  - {host: A, drop_tunnels: $B}
  - {host: B, drop_tunnels: $A}
