---
minor_changes:
  - A host that routes a part of its own subnet to a virtual router needs proxy ARP for it (``bgp.uplink.proxy_arp``).
