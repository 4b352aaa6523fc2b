---
minor_changes:
  - Packet loss, stalls and wrong routes now explain lost ZooKeeper and BGP sessions and Cassandra nodes that are seen as down.
  - A suspected host is also compared with its peers by configuration files, Java options, file modes, firmware, and link and route options.
  - New checks ``underlay.route.unusual``, ``underlay.identity.unique`` and ``zookeeper.open_files``.
  - A ZooKeeper or Cassandra server that runs, but that none of its clients can reach, is now a failure instead of a warning.
  - A lost BGP session shows the notification that ended it, whatever its kind.
  - Records keep switches, sizes and timeouts from configuration files and Java options, so that hosts can be compared by them.
  - A stopped Cassandra node is reported with its heap dump, and a node that is cut off from the ring with its last error.
bugfixes:
  - An agent that has just entered a restart loop, and a Cassandra node that rejects tables because its schema differs, are now failures.
  - Stray packets that the reverse path filter drops no longer raise an alarm unless something else fails.
  - ZooKeeper's "Cannot open channel" messages no longer cause a warning once both servers are in the ensemble.
  - The state of an interface with an XDP program is now read.
