---
# The real records in tests/recorded/fabric, as they were made. None has traces of clean flows, so none can name a switch or a link.

fabric-icmp-dropped:
  about: the leaves forward no ICMP, and the VMs lose nothing
  base: fabric-icmp-dropped
  playbook: analyse
  truth: {outcome: healthy, causes: []}

fabric-spines-mtu-1600:
  about: the links to the spines have an MTU of 1600, which is enough for the VMs, although the hosts have 9000
  base: fabric-spines-mtu-1600
  playbook: analyse
  truth: {outcome: healthy, causes: []}

fabric-spine-black-hole:
  about: one of four spines drops all packets between agents, and a third of the connections fail. The record cannot decide that
  base: fabric-spine-black-hole
  playbook: analyse
  truth: {outcome: incomplete, causes: [], functions: {tunnels: unknown}, screen_says: [one of several equal-cost paths may be dead]}

fabric-routed-healthy:
  about: healthy
  base: fabric-routed-healthy
  playbook: analyse
  truth: {outcome: healthy, causes: [], functions: {tunnels: seen_working}, screen_says: [other paths between them were not probed]}

fabric-routed-nexthop-objects-only:
  about: healthy, with net.ipv4.nexthop_compat_mode=0. The record lacks the nexthop objects
  base: fabric-routed-nexthop-objects-only
  playbook: analyse
  truth: {outcome: healthy, causes: []}

fabric-routed-one-vty-socket:
  about: healthy, but on the gateways vtysh reaches the host's own bgpd
  base: fabric-routed-one-vty-socket
  playbook: analyse
  truth: {outcome: incomplete, causes: [], functions: {outside: unknown}, screen_says: [vtysh seems to reach the host's own]}

fabric-icmp-limited:
  about: each leaf forwards 100 ICMP packets a second, and the VMs lose nothing. The record cannot decide that
  base: fabric-icmp-limited
  playbook: analyse
  truth: {outcome: incomplete, causes: [], functions: {tunnels: unknown}, screen_says: [ICMP may be limited]}

fabric-link-loses-3:
  about: the link between rack2's leaf and a spine loses 3 % in each direction. The pings of two pairs of hosts show it
  base: fabric-link-loses-3
  playbook: analyse
  truth: {outcome: faults, causes: [underlay.ping.quality@compute1, underlay.ping.quality@compute4]}

fabric-link-mtu-1500:
  about: the link between rack2's leaf and a spine silently drops packets over 1500 bytes
  base: fabric-link-mtu-1500
  playbook: analyse
  truth:
    outcome: faults
    causes:
      - overlay.tunnel.delivery@compute3
      - overlay.tunnel.delivery@compute4
      - overlay.tunnel.delivery@compute5
      - underlay.mtu.path@compute1
      - underlay.mtu.path@compute2
      - underlay.mtu.path@compute3
      - underlay.mtu.path@compute4
      - underlay.mtu.path@compute6
      - underlay.mtu.path@gw1
    screen_says: [one of several paths between rack2 and the rest]

fabric-leaf-drops-vxlan:
  about: rack3's leaf drops udp/6677
  base: fabric-leaf-drops-vxlan
  playbook: analyse
  truth:
    outcome: faults
    causes:
      - overlay.tunnel.delivery@compute1
      - overlay.tunnel.delivery@compute2
      - overlay.tunnel.delivery@compute3
      - overlay.tunnel.delivery@compute4
      - overlay.tunnel.delivery@compute5
      - overlay.tunnel.delivery@compute6
    screen_says: [between rack3 and the rest]

fabric-leaf-loses-route:
  about: rack2's leaf discards all that is for rack3. Another fault has cost ZooKeeper its quorum a minute before
  base: fabric-leaf-loses-route
  playbook: analyse
  truth:
    outcome: faults
    causes:
      - underlay.ping.peer@compute3
      - underlay.ping.peer@compute4
      - underlay.ping.peer@compute5
      - underlay.ping.peer@compute6
      - underlay.ping.peer@gw2
      - zookeeper.quorum@
    screen_says: [the route between rack2 and rack3 is lost]

fabric-routed-uplink-gray:
  about: the leaf at compute3's eth3 forwards nothing to or from it, which has also ended the agent's session with ZooKeeper
  base: fabric-routed-uplink-gray
  playbook: analyse
  truth:
    outcome: faults
    causes:
      - nsdb.zookeeper.connect@compute3
      - nsdb.zookeeper.session@compute3
      - underlay.ping.peer@compute1
      - underlay.ping.peer@compute4
      - underlay.ping.peer@compute5
      - underlay.ping.peer@gw2
    screen_says: [one of several paths to and from compute3]

fabric-spine-black-hole-connectivity:
  about: one of four spines drops all that it should forward, and so zk1 has lost its leader
  base: fabric-spine-black-hole-connectivity
  playbook: analyse
  truth:
    outcome: faults
    causes:
      - connectivity.tunnel.delivery@compute1
      - connectivity.tunnel.delivery@compute2
      - connectivity.tunnel.delivery@compute3
      - connectivity.tunnel.delivery@compute4
      - connectivity.tunnel.delivery@compute5
      - connectivity.tunnel.delivery@compute6
      - connectivity.tunnel.delivery@gw1
      - connectivity.tunnel.delivery@gw2
      - nsdb.zookeeper.connect@api1
      - nsdb.zookeeper.connect@compute2
      - nsdb.zookeeper.connect@compute3
      - nsdb.zookeeper.connect@compute4
      - nsdb.zookeeper.connect@compute6
      - nsdb.zookeeper.connect@gw1
      - nsdb.zookeeper.connect@gw2
      - zookeeper.mode@zk1
      - zookeeper.peer_ports@zk2

fabric-upstream-bgpd-stopped:
  about: the upstream router's BGP daemon is stopped, and the tunnels lose nothing. compute3's agent has exited three times in eleven minutes, and has now worked for three
  base: fabric-upstream-bgpd-stopped
  playbook: analyse
  truth:
    outcome: faults
    causes: [agent.process.uptime@compute3, bgp.session@gw1, bgp.session@gw2]
    screen_never_says: [overlay.tunnel.delivery]

fabric-probed-hosts-limit-icmp:
  about: each host accepts five pings a second, and the VMs lose nothing
  base: fabric-probed-hosts-limit-icmp
  playbook: analyse
  truth: {outcome: healthy, causes: [], screen_says: [UDP gets through], screen_never_says: [is bad]}

fabric-probed-lost-route:
  about: rack2's leaf has no route to rack3, so zk2 has also lost its leader
  base: fabric-probed-lost-route
  playbook: analyse
  truth: {outcome: faults, causes: [underlay.paths.fabric@], screen_says: [the route between rack2 and rack3 is lost, ansible compute3]}

fabric-probed-small-mtu:
  about: the cable between a leaf of rack3 and the fourth spine has an MTU of 1520, which also slows ZooKeeper
  base: fabric-probed-small-mtu
  playbook: analyse
  truth:
    outcome: faults
    causes: [underlay.paths.fabric@]
    screen_says: [the network between rack3 and the other racks drops 1550-byte packets, 172.16.1.41 1550]

fabric-probed-lag-member:
  about: one of two members of the link from the leaf 10.255.1.1 to the first spine drops what goes up. No trace gets as far as that spine
  base: fabric-probed-lag-member
  playbook: analyse
  truth: {outcome: faults, causes: [underlay.paths.fabric@], screen_says: [the network between rack1 and the other racks, On the leaf 10.255.1.1 of rack1]}

fabric-probed-link-fragments:
  about: the link between rack2's leaf and the third spine has an MTU of 1500. Both routers fragment, so no datagram is lost
  base: fabric-probed-link-fragments
  playbook: analyse
  truth: {outcome: healthy, causes: [], screen_says: [MTU 1500 fragments tunnel packets], screen_never_says: [is bad]}

fabric-probed-link-cannot-fragment:
  about: as in link-fragments, and the routers name their MTU to the pings. But they drop the datagrams that they should fragment
  base: fabric-probed-link-cannot-fragment
  playbook: analyse
  truth:
    outcome: faults
    causes: [underlay.paths.fabric@]
    screen_says: [the network between rack2 and the other racks drops 1550-byte packets]
