---
minor_changes:
  - Packet loss, stalls and wrong routes now explain lost ZooKeeper and BGP sessions and Cassandra nodes that are seen as down.
  - A suspected host is also compared with its peers by configuration files, Java options, file modes, firmware, and link and route options.
  - New checks ``underlay.route.unusual``, ``underlay.identity.unique`` and ``zookeeper.open_files``.
  - A ZooKeeper or Cassandra server that runs, but that none of its clients can reach, is now a failure instead of a warning.
  - A lost BGP session shows the notification that ended it, whatever its kind.
bugfixes:
  - ZooKeeper's "Cannot open channel" messages no longer cause a warning once both servers are in the ensemble.
  - The state of an interface with an XDP program is now read.
