---
minor_changes:
  - Firewall fixes admit exactly the members of the tunnel zone, the ensemble or the ring, also under ``--limit``, and say if they may lack one.
  - Where firewalld or ufw owns the rules, the fix is a command of that tool, which takes effect at once and permanently.
  - The fixes for tunnel zones have commands, and the fix for ZooKeeper's full disk finds ``zkCleanup.sh`` on Debian.
  - A run with ``--limit`` also finds a firewall rule or a split tunnel zone that cuts its hosts off from those outside the run.
