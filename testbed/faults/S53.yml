---
id: S53
title: A VM's MTU is too large for its tunnels
hosts: {A: compute}
# From 5.0 on, agents tell no more than their tunnels have room for.
generation: legacy
expect: {outcome: faults, causes: [overlay.mtu.dhcp@*], never: [underlay.mtu.headroom, overlay.tunnel.oneway]}
simulator:
  - {host: A, dhcp_mtu: 1500}
lab: {impossible: no command reports a VM's MTU}
