---
id: S60
title: The network drops the large tunnel packets between racks and lets full-size pings pass
hosts: {A: compute, B: compute near A}
expect: {outcome: faults, causes: [overlay.tunnel.large@*], never: [underlay.mtu.path, overlay.tunnel.delivery], cards: 1}
simulator:
  - {host: A, drop_large_tunnels: rack}
lab: {impossible: large and small packets between two VMs share a flow there}
