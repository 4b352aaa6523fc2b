---
id: C04
title: The switch of a rack is down
hosts: {A: compute}
expect: {outcome: faults, causes: [underlay.link.carrier@A.rack#eth1], never: [underlay.ping.peer, nsdb.zookeeper.connect, overlay.host.alive], cards: 1}
simulator:
  - {host: A, rack_switch: false}
lab:
  hosts: {A.rack: rack2}
  inject:
    - {on: fabric, run: "for cable in $(ip -br link show master br-rack2 | cut -d@ -f1); do ip link set $cable down; done"}
  undo:
    - {on: fabric, run: "for cable in $(ip -br link show master br-rack2 | cut -d@ -f1); do ip link set $cable up; done"}
  evidence:
    - on: rack2
      item: underlay.ip_link
      healthy: '^\d+: eth1@\S+ <[^>]*\bLOWER_UP\b'
      broken: '^\d+: eth1@\S+ <[^>]*\bNO-CARRIER\b'
    - on: compute1
      run: ping -n -q -c 2 -W 1 zk2
      healthy: ' 0% packet loss'
      broken: ' 100% packet loss'
  # Agents without ZooKeeper end after half a minute.
  settle_seconds: 45
  proof_shows: 'NO-CARRIER'
