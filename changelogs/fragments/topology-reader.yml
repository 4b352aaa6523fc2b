---
minor_changes:
  - One host reads the topology for the whole run, from NSDB if one of a few hosts can. The API's routes, rules, DHCP subnets and
    binding lists are only requested otherwise, and from one API host.
  - The topology is checked also when the API is down or the inventory has no API host.
  - "``topology_info``, ``tunnel_zone_info`` and ``host_bindings_info`` read NSDB, and ask the API only if that fails."
