---
id: C15
title: A rack is cut off from the others, and its hosts still reach each other
hosts: {A: gateway, B: compute near A}
expect:
  outcome: faults
  causes: ["underlay.ping.peer@*"]
  cards: 1
  never: [nsdb.zookeeper.connect, overlay.host.alive, overlay.tunnel.delivery, zookeeper.mode]
simulator:
  - {host: A, rack_uplink: false}
