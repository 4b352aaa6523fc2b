---
id: C14
title: A compute host is switched off
hosts: {B: compute}
expect: {outcome: faults, causes: [meta.host.answered@B], never: [overlay.tunnel.oneway, overlay.host.alive, underlay.ping.peer]}
simulator:
  - {host: B, set: powered, to: false}
lab:
  hosts: {B: compute4}
  # As far as anybody can tell who looks at it over the network.
  inject:
    - {on: fabric, run: ip link set compute4-eth0 down; ip link set compute4-eth1 down}
  undo:
    - {on: fabric, run: ip link set compute4-eth0 up; ip link set compute4-eth1 up}
  evidence:
    - on: compute3
      run: ping -n -q -c 2 -W 1 compute4
      healthy: ' 0% packet loss'
      broken: ' 100% packet loss'
    - on: api1
      run: midonet-cli -e 'list host'
      healthy: ' name compute4 alive true '
      broken: ' name compute4 alive false '
  proof_shows: 'UNREACHABLE'
