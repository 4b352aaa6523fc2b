---
minor_changes:
  - In a routed underlay, ``troubleshoot`` probes many paths, and names the spine, link, leaf or uplink that loses packets.
  - All uplinks of a tunnel are checked, also with nexthop objects. The new check ``underlay.route.uplinks`` warns if a host has lost one.
  - Full-size pings are as large as the VMs' tunnel packets, and no longer as large as the network card allows.
  - Without root or Python, the paths are probed with TCP connections to a closed port.
  - The report draws the racks and spines, and marks the fault.
  - A tunnel whose counters show a loss of a fifth is a warning, and is not "seen working" (``overlay_tunnel_delivered_warn_ratio``).
bugfixes:
  - Lost pings are only a warning if probes get through, so a rate limit for ICMP is no longer a cause.
  - A lost route between racks is one cause, and a fault of the fabric explains the ZooKeeper sessions that cross it.
  - A run is incomplete, and no longer healthy, if only some hosts get replies to their pings across the same routers.
  - The answers of a gateway's own bgpd are no longer taken for those of the agent's.
