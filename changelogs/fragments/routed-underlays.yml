---
minor_changes:
  - In a routed underlay, ``troubleshoot`` probes many paths, and names the spine, link, leaf or uplink that loses packets.
  - All uplinks of a tunnel are checked, also with nexthop objects. The new check ``underlay.route.uplinks`` warns if a host has lost one.
  - Full-size pings are as large as the VMs' tunnel packets, and no longer as large as the network card allows.
bugfixes:
  - A run is incomplete, and no longer healthy, if only some hosts get replies to their pings across the same routers.
  - The answers of a gateway's own bgpd are no longer taken for those of the agent's.
