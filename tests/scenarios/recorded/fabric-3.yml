---
# The real records in tests/recorded/fabric-3, as they were made.

confirmed-numbered-spine-dead:
  about: each link has a /31, and the second spine drops all packets between agents
  base: confirmed-numbered-spine-dead
  playbook: analyse
  truth: {outcome: faults, causes: [underlay.paths.fabric@], functions: {tunnels: broken}, says: [spine 10.2.1.0 drops all packets]}

confirmed-numbered-cable-loses-3:
  about: each link has a /31, and the cable between rack2's leaf and the third spine loses 3 %
  base: confirmed-numbered-cable-loses-3
  playbook: analyse
  truth:
    outcome: faults
    causes: [underlay.paths.fabric@]
    functions: {tunnels: degraded, outside: degraded}
    affected_ports: 6
    says: [the link between the leaf 172.16.2.1 of rack2 and spine 10.3.2.0 loses 3%]
    screen_says: [3% of the packets on some paths are lost, counters of errors and queue drops, tcpdump]
    no_fix_says: [out of service, drain]

confirmed-cable-dead:
  about: the cable between rack2's leaf and the third spine is dead, and no traced flow between the other racks takes that spine
  base: confirmed-cable-dead
  playbook: analyse
  truth: {outcome: faults, causes: [underlay.paths.fabric@], says: [the leaf 172.16.2.1 of rack2 and spine 10.255.0.3 drops all packets]}

confirmed-uplink-dead:
  about: one of compute3's two uplinks is dead, which lost pings show too
  base: confirmed-uplink-dead
  playbook: analyse
  truth: {outcome: faults, causes: [underlay.paths.fabric@], says: [the uplink eth3 of compute3 to switch 10.255.1.4]}

confirmed-address-hash-spine-dead:
  about: the switches hash only addresses, and the second spine drops all packets between agents
  base: confirmed-address-hash-spine-dead
  playbook: analyse
  truth: {outcome: faults, causes: [underlay.paths.fabric@], says: [spine 10.255.0.2 drops all packets of some flows]}

confirmed-spraying-cable-dead:
  about: the leaves choose a spine for each packet, and the cable between rack2's leaf and the third spine is dead
  base: confirmed-spraying-cable-dead
  playbook: analyse
  truth:
    outcome: faults
    causes: [underlay.paths.fabric@]
    functions: {tunnels: broken}
    says: [the network between rack2 and the other racks loses 25%]
    no_fix_says: [out of service, drain]

confirmed-leaf-drops-vxlan:
  about: rack3's only leaf drops udp/6677 in an idle cloud, so no traffic can refute the probes
  base: confirmed-leaf-drops-vxlan
  playbook: analyse
  truth: {outcome: faults, causes: [underlay.paths.fabric@], says: [the leaf 172.16.3.1 of rack3 passes no datagram], no_fix_says: [drain]}

confirmed-only-valid-vxlan:
  about: the leaves drop datagrams to udp/6677 that lack the VNI flag, and the VMs lose nothing
  base: confirmed-only-valid-vxlan
  playbook: analyse
  truth:
    outcome: healthy
    warnings: [underlay.paths.fabric@]
    functions: {tunnels: seen_working}
    screen_says: [a policer or filter is likely, other paths between them were not probed]

confirmed-policer:
  about: the leaves let each host send 500 datagrams a second to udp/6699
  base: confirmed-policer
  playbook: analyse
  truth: {outcome: healthy, warnings: [underlay.paths.fabric@], says: [a policer is likely]}

confirmed-policer-and-dead-spine:
  about: as in policer, and the third spine drops all packets between agents. The tunnels' counters were read at uneven times
  base: confirmed-policer-and-dead-spine
  playbook: analyse
  truth: {outcome: faults, causes: [underlay.paths.fabric@], says: [spine 10.255.0.3 drops all packets]}

confirmed-outage-has-passed:
  about: the second spine dropped UDP for one second, while only some hosts were probing
  base: confirmed-outage-has-passed
  playbook: analyse
  truth: {outcome: healthy, warnings: [underlay.paths.fabric@], says: [that has passed], never_says: [the link between]}

confirmed-closed-port:
  about: the hosts drop udp/6699, and the VMs lose nothing
  base: confirmed-closed-port
  playbook: analyse
  truth: {outcome: healthy, warnings: [], functions: {tunnels: seen_working}, screen_says: [other paths between them were not probed]}

confirmed-two-zones-cable-loses-3:
  about: all hosts are also in an unused zone, and the cable between rack2's leaf and the third spine loses 3 %
  base: confirmed-two-zones-cable-loses-3
  playbook: analyse
  truth: {outcome: faults, causes: [underlay.paths.fabric@], warnings: [], screen_says: [of rack2 and spine 10.255.0.3 loses, of 28 host pairs]}

confirmed-two-idle-zones:
  about: all hosts are in two zones and have no flows, and a spine of one zone drops all packets between agents
  base: confirmed-two-idle-zones
  playbook: analyse
  truth: {outcome: incomplete, causes: [], screen_says: [no flow shows whether the hosts use that zone]}

confirmed-two-racks-drop-vxlan:
  about: the one router between two racks drops udp/6677, which both the probes and the tunnels' counters show
  base: confirmed-two-racks-drop-vxlan
  playbook: analyse
  truth: {outcome: faults, causes: [underlay.paths.fabric@], says: [the network between rack1 and rack2 passes no datagram]}

confirmed-two-racks-one-pair:
  about: that router drops udp/6677 only from compute1 to compute3
  base: confirmed-two-racks-one-pair
  playbook: analyse
  truth: {outcome: faults, most_causes: 1, first_cause: overlay.tunnel.delivery@compute1}

confirmed-two-racks-small-mtu:
  about: that router has an MTU of 1400, which it tells the pings
  base: confirmed-two-racks-small-mtu
  playbook: analyse
  truth: {outcome: faults, most_causes: 1, first_cause: underlay.mtu.path@*, says: ['1400']}
