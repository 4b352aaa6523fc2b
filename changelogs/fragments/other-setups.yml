---
bugfixes:
  - ZooKeeper behind a load balancer or a shared DNS name is no longer reported as a wrong server list on every agent.
  - A missing FRR route policy is reported as the reason why a BGP session has no prefixes, including on MidoNet gateways.
  - The suggested fixes for servers that refuse remote connections, split Cassandra rings and nftables rules are more accurate.
