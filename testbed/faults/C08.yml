---
id: C08
title: One rack's router has an MTU of 1400, and a host loses packets
hosts: {A: compute, B: compute}
expect: {outcome: faults, causes: [underlay.mtu.path@*, underlay.ping.quality@*], never: [overlay.mtu.vm, overlay.tunnel.oneway], cards: 2}
simulator:
  - {fault: S10, with: {A: A}}
  - {fault: S11, with: {A: B}}
lab:
  expect: {causes: [underlay.mtu.path@*, underlay.ping.quality@compute2, underlay.ping.quality@*>compute2]}
  parts: [S10, S11]
