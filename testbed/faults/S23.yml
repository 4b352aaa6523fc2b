---
id: S23
title: Two compute hosts are in two different tunnel zones
hosts: {A: compute, B: compute}
expect: {outcome: faults, causes: [overlay.zone.shared@A], never: [overlay.tunnel.oneway, underlay.ping.peer]}
simulator:
  - {host: A, other_zone: tz2}
lab: {impossible: the lab has one tunnel zone}
