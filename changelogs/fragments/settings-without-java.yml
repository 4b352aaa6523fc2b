---
minor_changes:
  - >-
    The settings of agents and of the cluster are read from ZooKeeper by the host's Python. ``mn-conf`` only starts if that fails, so a
    healthy agent host starts no JVM.
  - Root sends its twenty pings in one second instead of four, and the three detailed ``nodetool`` queries run together if there is memory.
  - The shipped ``ansible.cfg`` files set 200 forks instead of 50.
