---
id: S35
title: Two of three ZooKeeper servers are stopped
hosts: {Y: zookeeper, Z: zookeeper}
expect: {outcome: faults, causes: [zookeeper.process@Y, zookeeper.process@Z], never: [zookeeper.mode, overlay.host.alive, api.http, bgp.session], cards: 1}
simulator:
  - {host: Y, set: zookeeper.running, to: false}
  - {host: Z, set: zookeeper.running, to: false}
lab:
  hosts: {Y: zk1, Z: zk2}
  inject:
    - {on: zk1, run: /opt/lab/service zookeeper stop}
    - {on: zk2, run: /opt/lab/service zookeeper stop}
  undo:
    - {on: zk1, run: /opt/lab/service zookeeper start}
    - {on: zk2, run: /opt/lab/service zookeeper start}
  evidence:
    - on: zk1
      item: agent.processes
      healthy: 'QuorumPeerMain'
    - on: zk2
      item: agent.processes
      healthy: 'QuorumPeerMain'
    - on: zk3
      item: zookeeper.srvr
      healthy: '^Mode: (leader|follower)$'
      broken: 'not currently serving requests'
    # Agents end half a minute after they lost their session.
    - on: compute1
      item: agent.watchdog_log
      broken: 'Child died'
    - on: api1
      run: midonet-cli -e 'list host'
      healthy: ' alive true '
      broken: 'network DB is possibly down'
  proof_shows: '^stopped$'
