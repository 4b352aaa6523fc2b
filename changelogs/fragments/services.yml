---
minor_changes:
  - ZooKeeper, Cassandra and the API are queried at their actual listen address. A refused connection only counts as a failure at that address.
  - Logs and Cassandra ring listings are parsed in any layout. Only regular files are read as logs.
  - The collector also runs under ksh93, mksh and yash.
  - A failed service is reported with the last error in its log and a fix for that error.
  - ZooKeeper server lists can mix names and addresses. Standalone servers and servers that refuse all sessions are reported as causes.
  - A lost BGP session shows which end closed it, when and why, and any shutdown message. Graceful restarts and unconfigured daemons are recognised.
  - ZooKeeper's server list is also found when ``reconfigEnabled`` has moved it out of zoo.cfg.
