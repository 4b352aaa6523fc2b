---
major_changes:
  - The ``watch`` playbook finds intermittent faults, and names them with their host, times and period (``midonet_minutes``).
  - With ``midonet_wait``, ``smoke`` asks again until the cloud is healthy or the time is up, and reports how long each part took to come up.
bugfixes:
  - The ``recheck`` playbook no longer calls a rate or a loss fixed after one clean sample. It watches the hosts, and reports "not seen in N s".
  - The head of a ``recheck`` counts only the hosts that were asked.
  - A single ZooKeeper server that has been restarted is no longer blamed for the error that it logs at every start.
