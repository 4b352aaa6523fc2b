---
minor_changes:
  - The check ``topology.pools`` warns of networks that have no IPv4 address left for the next VM, router or floating IP.
  - The fixes for a missing route, a host outside the tunnel zone and a wrong zone address have the record's values filled in.
bugfixes:
  - The fix for a full disk that also holds a database no longer advises deleting old logs or small files.
