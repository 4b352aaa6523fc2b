---
id: S63
title: A tunnel interface falls back to 1 Gb/s and loses packets
hosts: {A: compute, B: agent, C: agent, D: agent, E: agent}
expect: {outcome: faults, causes: [underlay.link.speed@A#eth1], cards: 1}
simulator:
  - {host: A, set: links.underlay.speed_mbps, to: 1000}
  - {host: A, set: links.underlay.driver, to: ixgbe}
  - {host: A, set: missing_tools, to: []}
  - {host: A, set: lossy, to: true}
