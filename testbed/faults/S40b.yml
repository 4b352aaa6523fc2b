---
id: S40b
title: A Cassandra server listens on localhost only
hosts: {C: cassandra}
generation: legacy
expect: {outcome: faults, causes: [cassandra.config.cluster@C], never: [nsdb.cassandra.connect, cassandra.native_port, cassandra.process]}
simulator:
  - {host: C, set: cassandra.rpc_address, to: 127.0.0.1}
