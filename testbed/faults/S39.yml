---
id: S39
title: A Cassandra node is stopped
hosts: {C: cassandra}
expect: {outcome: faults, causes: [cassandra.process@C], never: [cassandra.ring, nsdb.cassandra.connect]}
simulator:
  - {host: C, set: cassandra.running, to: false}
lab:
  hosts: {C: cas1}
  inject:
    - {on: cas1, run: /opt/lab/service cassandra stop}
  undo:
    - {on: cas1, run: /opt/lab/service cassandra start}
  evidence:
    - on: cas1
      item: agent.processes
      healthy: 'CassandraDaemon'
    - on: compute1
      item: nsdb.cassandra_connect
      healthy: '^connect 172\.16\.1\.16 9042 open$'
      broken: '^connect 172\.16\.1\.16 9042 refused$'
  proof_shows: '^stopped$'
