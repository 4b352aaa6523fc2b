---
id: S07
title: The firewall on a Cassandra node drops client traffic
hosts: {C: cassandra}
generation: legacy
expect: {outcome: faults, causes: [underlay.firewall.ports@C], never: [nsdb.cassandra.connect, cassandra.process, cassandra.native_port]}
simulator:
  - {host: C, packet_filter: {text: -A INPUT -p tcp -m tcp --dport 9042 -j DROP, packets: 31, stops: drop, protocol: tcp, port: 9042}}
lab:
  hosts: {C: cas1}
  generation: any
  inject:
    - {on: cas1, run: iptables -A INPUT -i eth1 -p tcp --dport 9042 -j DROP}
  undo:
    - {on: cas1, run: iptables -D INPUT -i eth1 -p tcp --dport 9042 -j DROP}
  evidence:
    - on: cas1
      item: underlay.firewall
      broken: '-A INPUT .*--dport 9042 .*-j DROP'
    - on: compute1
      item: nsdb.cassandra_connect
      healthy: '^connect 172\.16\.1\.16 9042 open$'
      broken: '^connect 172\.16\.1\.16 9042 timeout'
  proof_shows: '--dport 9042 .*-j DROP'
