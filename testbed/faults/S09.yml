---
id: S09
title: The tunnel interface of a compute host has a small MTU
hosts: {A: compute}
expect: {outcome: faults, causes: [underlay.mtu.consistent@A], never: [underlay.mtu.path, underlay.mtu.headroom, overlay.tunnel.errors, vm.path.trace]}
simulator:
  - {host: A, set: links.underlay.mtu, to: 1400}
lab:
  hosts: {A: compute4}
  inject:
    - {on: compute4, run: ip link set eth1 mtu 1400}
  undo:
    - {on: compute4, run: ip link set eth1 mtu 1500}
  evidence:
    - on: compute4
      item: underlay.ip_link
      healthy: '^\d+: eth1@.* mtu 1500 '
      broken: '^\d+: eth1@.* mtu 1400 '
  proof_shows: ' mtu 1400 '
