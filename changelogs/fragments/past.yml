---
minor_changes:
  - The topology is read from a ZooKeeper server's files where that is possible. Causes then tell what was there before, and the report has a timeline.
  - With ``midonet_since``, ``compare``, ``trace`` and ``locate`` compare with an earlier time, without a record of it.
  - Without a quorum, a cause still tells which VMs it affects.
bugfixes:
  - A collector that is cut off also ends the processes that its commands start at that moment.
  - The playbook ``compare`` no longer reports an internal disagreement when one of the topologies has no uplink.
