---
id: S40
title: A Cassandra node does not speak CQL
hosts: {C: cassandra}
expect: {outcome: faults, causes: [cassandra.native_port@C], never: [nsdb.cassandra.connect, cassandra.ring, cassandra.process]}
simulator:
  - {host: C, set: cassandra.native, to: false}
lab:
  hosts: {C: cas1}
  inject:
    - {on: cas1, run: nodetool disablebinary}
  undo:
    - {on: cas1, run: nodetool enablebinary}
  evidence:
    - on: cas1
      item: cassandra.native_handshake
      healthy: 'CQL_VERSION'
      broken: '[Rr]efused'
    - on: compute1
      item: nsdb.cassandra_connect
      healthy: '^connect 172\.16\.1\.16 9042 open$'
      broken: '^connect 172\.16\.1\.16 9042 refused$'
  proof_shows: '\A(?![\s\S]*:9042)[\s\S]*Local Address'
