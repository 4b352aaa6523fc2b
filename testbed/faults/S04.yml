---
id: S04
title: A compute host has a blackhole route to one ZooKeeper server
hosts: {A: compute, Z: zookeeper}
expect: {outcome: faults, causes: [underlay.route.peers@A], never: [nsdb.zookeeper.connect, zookeeper.process]}
simulator:
  - {host: A, append: routes, value: {destination: $Z.address, type: blackhole}}
lab:
  hosts: {A: compute2}
  expect: {causes: [underlay.route.peers@A#172.16.2.12]}
  inject:
    - {on: compute2, run: ip route add blackhole 172.16.2.12/32}
  undo:
    - {on: compute2, run: ip route del blackhole 172.16.2.12/32}
  evidence:
    - on: compute2
      item: underlay.ip_route
      broken: '^blackhole 172\.16\.2\.12'
    - on: compute2
      item: nsdb.zookeeper_connect
      healthy: '^connect 172\.16\.2\.12 2181 open$'
  settle_seconds: 15
  proof_shows: '^blackhole 172\.16\.2\.12'
