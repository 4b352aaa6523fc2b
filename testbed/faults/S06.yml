---
id: S06
title: A ZooKeeper server rejects its clients
hosts: {Z: zookeeper}
expect: {outcome: faults, causes: [underlay.firewall.ports@Z], never: [nsdb.zookeeper.connect, zookeeper.process]}
simulator:
  - {host: Z, packet_filter: {text: -A INPUT -p tcp -m tcp --dport 2181 -j REJECT --reject-with icmp-port-unreachable, packets: 88, stops: reject, protocol: tcp, port: 2181}}
lab:
  hosts: {Z: zk1}
  inject:
    - {on: zk1, run: iptables -A INPUT -i eth1 -p tcp --dport 2181 -j REJECT}
  undo:
    - {on: zk1, run: iptables -D INPUT -i eth1 -p tcp --dport 2181 -j REJECT}
  evidence:
    - on: zk1
      item: underlay.firewall
      broken: '-A INPUT .*--dport 2181 .*-j REJECT'
    - on: compute1
      item: nsdb.zookeeper_connect
      healthy: '^connect 172\.16\.1\.11 2181 open$'
  settle_seconds: 15
  proof_shows: '--dport 2181 .*-j REJECT'
