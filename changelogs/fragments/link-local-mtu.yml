---
bugfixes:
  - Without an API, interfaces on different networks are no longer expected to share an MTU because of their IPv6 link-local addresses.
  - An agent whose address list was truncated is no longer reported as missing from ZooKeeper's clients.
