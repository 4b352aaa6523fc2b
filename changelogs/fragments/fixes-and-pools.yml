---
minor_changes:
  - The check ``topology.pools`` warns of networks that have no IPv4 address left for the next VM, router or floating IP.
  - The fixes for a missing route, a host outside the tunnel zone and a wrong zone address have the record's values filled in.
bugfixes:
  - A difference from working twins becomes a title only if the value is harmful in itself and the record states no other reason.
  - The fix for a full disk that also holds a database no longer advises deleting old logs or small files.
