---
minor_changes:
  - "``watch`` prints each outage as it is seen, and the time that is left."
  - A check that could not run is named by what it asserts.
  - The report's picture of tunnels tells pairs that were only pinged from those whose tunnel packets arrived.
bugfixes:
  - "``watch`` runs ``nodetool`` before and after the watch, so that a cloud with Cassandra can end healthy."
