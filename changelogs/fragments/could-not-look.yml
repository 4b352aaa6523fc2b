---
minor_changes:
  - A slow host keeps the output that it has sent, and gets more time for the remaining commands.
  - A refused login, a host key, a failed ``become`` and sudo-rs each get their own advice, and are not tried again.
  - ntpd-rs is queried, and the new lines of FRR 10.7 and Cassandra 6 are understood.
  - A bgpd that hangs and has lost its sessions is a cause.
breaking_changes:
  - In the facts of Cassandra and the API, ``probe_failure`` replaces ``probe_lost``.
bugfixes:
  - A server that serves its clients is no longer called down because our own probe has failed.
  - The plain client port is found in the server lines of ZooKeeper 3.10.
  - Each log is read in its own time zone, and no age is negative.
  - A run that checked nothing no longer suggests ``midonet_accept_incomplete``.
