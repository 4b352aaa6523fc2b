---
bugfixes:
  - ZooKeeper voters that are left out of a run no longer count as a lost quorum.
  - A firewall rule that rejects all new clients of a ZooKeeper server is a fault, even while the server still lists old sessions.
