---
id: S33
title: The agent of a compute host is configured for a different tunnel UDP port
hosts: {A: compute}
expect: {outcome: faults, causes: [overlay.tunnel.udp_port@A], never: [overlay.tunnel.oneway, underlay.firewall.ports]}
simulator:
  - {host: A, tunnels: vxlan}
  - {host: A, set: agent.overlay_port, to: 6678}
  # What the others send to the usual port arrives nowhere, and they get nothing from here.
  - {host: A, set: tunnel_rx.more_packets, to: 0}
lab: {impossible: the stand-in has no such setting}
