---
# The fields are described in ../../agent-5.6.0/records/truth.yml.

fabric-icmp-dropped:
  truth: the leaves forward no ICMP, and the VMs lose nothing
  exit: 0
fabric-spines-mtu-1600:
  truth: the links to the spines have an MTU of 1600, which is enough for the VMs, although the hosts have 9000
  exit: 0
fabric-spine-black-hole:
  truth: one of four spines drops all packets between agents, and a third of the connections fail. The record cannot decide that
  exit: 2
  functions: {tunnels: unknown}
  says: [one of several equal-cost paths may be dead]
fabric-routed-healthy:
  truth: healthy
  exit: 0
  functions: {tunnels: seen_working}
fabric-routed-nexthop-objects-only:
  truth: healthy, with net.ipv4.nexthop_compat_mode=0. The record lacks the nexthop objects
  exit: 0
fabric-routed-one-vty-socket:
  truth: healthy, but on the gateways vtysh reaches the host's own bgpd
  exit: 2
  functions: {outside: unknown}
  says: [vtysh seems to reach the host's own]
fabric-icmp-limited:
  truth: each leaf forwards 100 ICMP packets a second, and the VMs lose nothing. The record cannot decide that
  exit: 2
  functions: {tunnels: unknown}
  says: [ICMP may be limited]
fabric-link-loses-3:
  truth: the link between rack2's leaf and a spine loses 3 % in each direction. The pings of two pairs of hosts show it
  exit: 2
  causes: [underlay.ping.quality compute1, underlay.ping.quality compute4]
fabric-link-mtu-1500:
  truth: the link between rack2's leaf and a spine silently drops packets over 1500 bytes
  exit: 2
  causes: [overlay.tunnel.delivery compute3, overlay.tunnel.delivery compute4, overlay.tunnel.delivery compute5, underlay.mtu.path compute1,
           underlay.mtu.path compute2, underlay.mtu.path compute3, underlay.mtu.path compute4, underlay.mtu.path compute6,
           underlay.mtu.path gw1]
  says: [one of several paths between rack2 and the rest]
fabric-leaf-drops-vxlan:
  truth: rack3's leaf drops udp/6677
  exit: 2
  causes: [overlay.tunnel.delivery compute1, overlay.tunnel.delivery compute2, overlay.tunnel.delivery compute3,
           overlay.tunnel.delivery compute4, overlay.tunnel.delivery compute5, overlay.tunnel.delivery compute6]
  says: [between rack3 and the rest]
fabric-leaf-loses-route:
  truth: rack2's leaf discards all that is for rack3. Another fault has cost ZooKeeper its quorum a minute before
  exit: 2
  causes: [underlay.ping.peer compute3, underlay.ping.peer compute4, underlay.ping.peer compute5, underlay.ping.peer compute6,
           underlay.ping.peer gw2, zookeeper.quorum]
  says: [the route between rack2 and rack3 is lost]
fabric-routed-uplink-gray:
  truth: the leaf at compute3's eth3 forwards nothing to or from it, which has also ended the agent's session with ZooKeeper
  exit: 2
  causes: [nsdb.zookeeper.connect compute3, nsdb.zookeeper.session compute3, underlay.ping.peer compute1, underlay.ping.peer compute4,
           underlay.ping.peer compute5, underlay.ping.peer gw2]
  says: [one of several paths to and from compute3]
fabric-spine-black-hole-connectivity:
  truth: one of four spines drops all that it should forward, and so zk1 has lost its leader
  exit: 2
  causes: [connectivity.tunnel.delivery compute1, connectivity.tunnel.delivery compute2, connectivity.tunnel.delivery compute3,
           connectivity.tunnel.delivery compute4, connectivity.tunnel.delivery compute5, connectivity.tunnel.delivery compute6,
           connectivity.tunnel.delivery gw1, connectivity.tunnel.delivery gw2, nsdb.zookeeper.connect api1, nsdb.zookeeper.connect compute2,
           nsdb.zookeeper.connect compute3, nsdb.zookeeper.connect compute4, nsdb.zookeeper.connect compute6, nsdb.zookeeper.connect gw1,
           nsdb.zookeeper.connect gw2, zookeeper.mode zk1, zookeeper.peer_ports zk2]
fabric-upstream-bgpd-stopped:
  truth: >-
    the upstream router's BGP daemon is stopped, and the tunnels lose nothing. compute3's agent has exited three times in eleven minutes, and
    has now worked for three
  exit: 2
  causes: [agent.process.uptime compute3, bgp.session gw1, bgp.session gw2]
  never: [overlay.tunnel.delivery]
fabric-probed-hosts-limit-icmp:
  truth: each host accepts five pings a second, and the VMs lose nothing
  exit: 0
  says: [UDP gets through]
fabric-probed-lost-route:
  truth: rack2's leaf has no route to rack3, so zk2 has also lost its leader
  exit: 2
  causes: [underlay.paths.fabric]
  says: [the route between rack2 and rack3 is lost, ansible compute3]
fabric-probed-small-mtu:
  truth: the cable between a leaf of rack3 and the fourth spine has an MTU of 1520, which also slows ZooKeeper
  exit: 2
  causes: [underlay.paths.fabric]
  says: [the link between the leaf 10.255.1.5 of rack3 and spine 10.255.0.4 drops 1550-byte packets, 172.16.1.41 1550]
fabric-probed-lag-member:
  truth: one of two members of the link from the leaf 10.255.1.1 to the first spine drops what goes up. No trace gets as far as that spine
  exit: 2
  causes: [underlay.paths.fabric]
  says: [the leaf 10.255.1.1 of rack1 or its link to a spine]
fabric-probed-link-fragments:
  truth: the link between rack2's leaf and the third spine has an MTU of 1500. Both routers fragment, so no datagram is lost
  exit: 0
  says: ['has MTU 1500, so it fragments']
fabric-probed-link-cannot-fragment:
  truth: as in link-fragments, and the routers name their MTU to the pings. But they drop the datagrams that they should fragment
  exit: 2
  causes: [underlay.paths.fabric]
  says: [the link between the leaf 172.16.2.1 of rack2 and spine 10.255.0.3 drops 1550-byte packets]
