---
id: S10
title: One rack's router has an MTU of 1400
hosts: {A: compute}
expect: {outcome: faults, causes: [underlay.mtu.path@*], never: [underlay.mtu.headroom, overlay.tunnel.oneway, overlay.mtu.vm], cards: 1}
simulator:
  - {host: A, rack_mtu: 1400}
lab:
  inject:
    - {on: spine1, run: ip link set eth2 mtu 1400}
  undo:
    - {on: spine1, run: ip link set eth2 mtu 1500}
  evidence:
    - on: spine1
      run: ip link show eth2
      healthy: ' mtu 1500 '
      broken: ' mtu 1400 '
    - on: compute1
      run: ping -n -M do -s 1472 -c 2 -W 1 zk2
      healthy: ' 0% packet loss'
      broken: ' 100% packet loss'
  proof_shows: 'mtu ?= ?1400|100% packet loss'
