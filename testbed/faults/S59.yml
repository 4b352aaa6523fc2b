---
id: S59
title: The network loses 30% of the packets to a ZooKeeper server
hosts: {Z: zookeeper}
expect: {outcome: faults, causes: [underlay.ping.server@*], never: [nsdb.zookeeper.connect, zookeeper.latency, zookeeper.peer_ports, underlay.ping.quality], cards: 1}
simulator:
  - {host: Z, loss_to: 0.3}
lab:
  hosts: {Z: zk2}
  expect: {causes: [underlay.ping.server@*>zk2, underlay.ping.server@zk2], cards: 1}
  # In the switch, where nobody who looks at hosts can see a rule.
  inject:
    - on: fabric
      run: >-
        nft add table netdev loss &&
        nft 'add chain netdev loss out { type filter hook egress device "zk2-eth1" priority 0; }' &&
        nft add rule netdev loss out numgen random mod 10 "<" 3 drop
  undo:
    - {on: fabric, run: nft delete table netdev loss}
  evidence:
    - on: compute1
      run: ping -n -q -c 100 -i 0.01 -W 1 172.16.2.12
      healthy: ' 0% packet loss'
      broken: ' [23]\d[\d.]*% packet loss'
  proof_shows: ' [1-9][\d.]*% packet loss'
