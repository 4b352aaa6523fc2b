---
id: S08
title: The firewall on a ZooKeeper server drops election traffic
hosts: {Z: zookeeper}
expect: {outcome: faults, causes: [underlay.firewall.ports@Z], never: [zookeeper.mode, zookeeper.quorum, zookeeper.peer_ports]}
simulator:
  - {host: Z, packet_filter: {text: -A INPUT -p tcp -m tcp --dport 3888 -j DROP, packets: 31, stops: drop, protocol: tcp, port: 3888}}
lab:
  hosts: {Z: zk1}
  # The voter with the smallest number is called by the others and never calls them for long, so that its own filter suffices.
  inject:
    - {on: zk1, run: iptables -A INPUT -i eth1 -p tcp --dport 3888 -j DROP}
    - {on: zk1, run: /opt/lab/service zookeeper stop; sleep 1; /opt/lab/service zookeeper start}
  undo:
    - {on: zk1, run: iptables -D INPUT -i eth1 -p tcp --dport 3888 -j DROP}
    - {on: zk1, run: /opt/lab/service zookeeper stop; sleep 1; /opt/lab/service zookeeper start}
  evidence:
    - on: zk1
      item: underlay.firewall
      broken: '-A INPUT .*--dport 3888 .*-j DROP'
    - on: zk1
      item: zookeeper.srvr
      healthy: '^Mode: (leader|follower)$'
      broken: 'not currently serving requests'
  settle_seconds: 15
  proof_shows: '--dport 3888 .*-j DROP'
