---
id: S03
title: A compute host loses its route to the other racks
hosts: {A: compute}
expect: {outcome: faults, causes: [underlay.route.default@A], never: [underlay.route.peers, underlay.ping.peer, overlay.tunnel.oneway, nsdb.zookeeper.connect]}
simulator:
  - {host: A, set: routes, to: []}
lab:
  hosts: {A: compute2}
  inject:
    - {on: compute2, run: ip route del default}
  undo:
    - {on: compute2, run: ip route replace default via 172.16.1.1}
  evidence:
    - on: compute2
      item: underlay.ip_route
      healthy: '^default via 172\.16\.1\.1 '
    - on: compute2
      item: nsdb.zookeeper_connect
      healthy: '^connect 172\.16\.2\.12 2181 open$'
      broken: '^connect 172\.16\.2\.12 2181 unreachable'
  # A session with a server of the other rack goes to one of the own rack.
  settle_seconds: 30
  proof_shows: '^no default route'
