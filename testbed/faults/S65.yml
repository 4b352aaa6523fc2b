---
id: S65
title: The switch ignores a bond's LACP, causing packet loss
hosts: {A: compute, B: agent, C: agent, D: agent, E: agent}
expect: {outcome: faults, causes: [underlay.link.aggregation@A#bond0], cards: 1}
simulator:
  - host: A
    command: underlay.resources
    append: |
      ### bond bond0
      Ethernet Channel Bonding Driver: v3.7.1 (April 27, 2011)
      Bonding Mode: IEEE 802.3ad Dynamic link aggregation
      MII Status: up
      Active Aggregator Info:
        Aggregator ID: 1
        Partner Mac Address: 00:00:00:00:00:00
      Slave Interface: ens1f0
      MII Status: up
      Aggregator ID: 1
      Slave Interface: ens1f1
      MII Status: up
      Aggregator ID: 2
  - {host: A, set: lossy, to: true}
