---
id: S11
title: A compute host loses packets on its tunnel interface
# Each pair of hosts sends forty packets, of which it may well lose none or one; that tells nothing, so that it takes some pairs.
hosts: {A: compute, B: agent, C: agent, D: agent, E: agent}
expect: {outcome: faults, causes: [underlay.ping.quality@*], never: [bgp.session.stable, overlay.tunnel.dropped, underlay.ping.peer]}
simulator:
  - {host: A, set: lossy, to: true}
lab:
  expect: {causes: [underlay.ping.quality@compute2, underlay.ping.quality@*>compute2]}
  # In the switch, where nobody who looks at hosts can see a rule.
  inject:
    - on: fabric
      run: >-
        nft add table netdev loss &&
        nft 'add chain netdev loss in { type filter hook ingress device "compute2-eth1" priority 0; }' &&
        nft add rule netdev loss in numgen random mod 20 == 0 drop
  undo:
    - {on: fabric, run: nft delete table netdev loss}
  evidence:
    - on: compute1
      run: ping -n -q -c 200 -i 0.01 -W 1 172.16.1.42
      healthy: ' 0% packet loss'
      broken: ' (?!0%)\d[\d.]*% packet loss'
  proof_shows: ' [1-9][\d.]*% packet loss'
