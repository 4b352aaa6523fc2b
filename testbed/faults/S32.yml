---
id: S32
title: The tunnel port of a compute host has transmit errors
hosts: {A: compute}
expect: {outcome: faults, causes: [overlay.tunnel.errors@A], never: [overlay.tunnel.traffic]}
simulator:
  # Both directions, because the decoy counter_reset may have chosen the same host, and no port resets only half of its counters.
  - {host: A, set: tunnel_rx.more_packets, to: 0}
  - {host: A, set: tunnel_tx.more_packets, to: 900}
  - {host: A, set: tunnel_tx.more_errors, to: 35}
lab: {impossible: the kernel's VXLAN device does not fail on a healthy network}
