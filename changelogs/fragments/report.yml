---
minor_changes:
  - >-
    ``report.html`` starts with the causes and draws hosts, tunnels, BGP sessions, ZooKeeper, Cassandra, clock offsets and a graph for each
    cause. Hosts with findings have their own section, with the relevant output marked; all others link to their files in the record.
  - Each cause has a command that proves it (``prove`` in ``diagnosis.json``), a fix, and a command that confirms the fix.
  - The ``message`` and ``remedy`` of a check can be a list of alternative sentences.
