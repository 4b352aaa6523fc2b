---
id: S64
title: A tunnel interface flaps
hosts: {A: compute, B: agent, C: agent, D: agent, E: agent}
expect: {outcome: faults, causes: [underlay.link.flaps@A#eth1], cards: 1}
simulator:
  - {host: A, set: links.underlay.more_carrier_changes, to: 6}
  - {host: A, set: lossy, to: true}
