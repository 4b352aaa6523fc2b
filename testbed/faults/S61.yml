---
id: S61
title: The router between racks drops only pings, which is not a fault
hosts: {A: compute}
expect: {outcome: healthy, causes: [], cards: 0}
simulator:
  - {host: A, routers_drop_pings: true}
lab:
  inject:
    - {on: spine1, run: iptables -I FORWARD -p icmp -j DROP}
  undo:
    - {on: spine1, run: iptables -D FORWARD -p icmp -j DROP}
  evidence:
    - on: compute1
      run: ping -n -q -c 2 -W 1 172.16.2.43
      healthy: ' 0% packet loss'
      broken: ' 100% packet loss'
