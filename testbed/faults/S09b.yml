---
id: S09b
title: The uplink of a gateway has a smaller MTU than the VMs
hosts: {G: gateway}
expect: {outcome: faults, causes: [underlay.mtu.uplink@G], never: [bgp.session, underlay.mtu.headroom]}
simulator:
  - {host: G, set: links.uplink.mtu, to: 1300}
