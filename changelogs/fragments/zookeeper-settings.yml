---
minor_changes:
  - The topology and its history are also read from ZooKeeper snapshot files that are compressed with snappy.
  - The check ``zookeeper.config.purge`` warns of a purge interval with which ZooKeeper 3.10 purges nothing.
  - If an ACL or a TLS-only port prevents reading the topology, the reason says so.
bugfixes:
  - With ``localSessionsEnabled``, ZooKeeper's files are no longer called damaged, and its latency includes the leader.
  - A ZooKeeper observer that does not serve no longer counts as a lost voter, or as a cause of a lost quorum.
  - The fixes that make a ZooKeeper server fetch its data again also clear ``dataLogDir``. Otherwise it would not start.
