---
minor_changes:
  - An agent that has not finished starting is reported as starting, and explains its missing datapath and ports (``agent.process.started``).
  - "``trace`` reads the line with which the tracer of 2015.06 names a rule."
bugfixes:
  - A host is probed only for the ZooKeeper and Cassandra servers that it uses itself, no longer for those of other hosts.
  - Errors of a tunnel port are symptoms of a bad route or tunnel address.
  - A fast-growing ``catalina.out`` no longer ends the check of the API's own log.
