---
minor_changes:
  - A run prints each confirmed cause before it verifies the intents of a large cloud, and says so if the diagnosis revises one.
  - Intents are verified faster, and only once for each record. ``compare`` and ``analyse`` use that result.
  - A confirmation round reads ZooKeeper's files if the first snapshot came from them.
  - A large run reads the topology beside the first round, and verifies the intents beside the second.
  - A run that is restricted to some layers skips commands that only other layers need.
