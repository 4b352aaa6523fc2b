---
id: S67
title: One CPU of a gateway handles all packets, and the card misses many
hosts: {A: gateway}
expect: {outcome: faults, causes: [underlay.resource.cpu@A], cards: 1}
simulator:
  - {host: A, set: machine.first_softirq, to: 0.99}
  - {host: A, set: links.underlay.more_missed, to: 40000}
