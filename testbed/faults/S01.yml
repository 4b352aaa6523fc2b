---
id: S01
title: The cable of a compute host's tunnel interface is pulled
hosts: {A: compute}
expect:
  outcome: faults
  causes: [underlay.link.carrier@A#eth1]
  never: [underlay.ping.peer, overlay.tunnel.delivery, nsdb.zookeeper.connect, overlay.host.alive]
simulator:
  - {host: A, set: links.underlay.carrier, to: false}
lab:
  hosts: {A: compute2}
  inject:
    - {on: fabric, run: ip link set compute2-eth1 down}
  undo:
    - {on: fabric, run: ip link set compute2-eth1 up}
  evidence:
    - on: compute2
      item: underlay.ip_link
      healthy: '^\d+: eth1@\S+ <[^>]*\bLOWER_UP\b'
      broken: '^\d+: eth1@\S+ <[^>]*\bNO-CARRIER\b'
    - on: api1
      run: midonet-cli -e 'list host'
      healthy: ' name compute2 alive true '
      broken: ' name compute2 alive false '
  proof_shows: 'NO-CARRIER'
