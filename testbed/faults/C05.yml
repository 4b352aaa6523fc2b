---
id: C05
title: Two of three ZooKeeper servers reject their clients
hosts: {Y: zookeeper, Z: zookeeper}
expect: {outcome: faults, causes: [underlay.firewall.ports@Y, underlay.firewall.ports@Z], never: [nsdb.zookeeper.connect, zookeeper.quorum]}
simulator:
  - {fault: S06, with: {Z: Y}}
  - {fault: S06, with: {Z: Z}}
lab:
  hosts: {Y: zk1, Z: zk2}
  parts: [S06]
  inject:
    - {on: zk2, run: iptables -A INPUT -i eth1 -p tcp --dport 2181 -j REJECT}
  undo:
    - {on: zk2, run: iptables -D INPUT -i eth1 -p tcp --dport 2181 -j REJECT}
  evidence:
    - on: zk2
      item: underlay.firewall
      broken: '-A INPUT .*--dport 2181 .*-j REJECT'
    - on: compute4
      item: nsdb.zookeeper_connect
      healthy: '^connect 172\.16\.2\.12 2181 open$'
