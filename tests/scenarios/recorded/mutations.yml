---
# The real records in tests/recorded/mutations, as they were made. Each holds several faults.

five-faults-called-healthy:
  about: >-
    idle, with 14 of 23 connections dead. On gw1, the uplink has the qdisc drr without classes, and a tap has MTU 548. On compute1, a tap has
    MTU 905, the tunnel port has MTU 167, and the firewall drops udp/6688 on lo
  base: five-faults-called-healthy
  playbook: analyse
  truth:
    outcome: faults
    causes: [underlay.link.queue@gw1, vm.tap.mtu@gw1, vm.tap.mtu@compute1, underlay.mtu.port@compute1, underlay.firewall.ports@compute1]
    affected_vms: [db1, db2, web1, web2]
    functions: {outside: broken, tunnels: broken, connections: broken}

loopback-and-mtu:
  about: >-
    with traffic. On gw1, the firewall drops all output on lo, and the uplink has MTU 214. On compute1, the tunnel port has MTU 167, and a tap
    has MTU 905
  base: loopback-and-mtu
  playbook: analyse
  truth:
    outcome: faults
    causes: [underlay.firewall.ports@gw1, underlay.mtu.uplink@gw1, underlay.mtu.port@compute1, vm.tap.mtu@compute1]
    affected_vms: [db1, db2, web1, web2]
    no_fix_says: [midolman restart]

six-obvious-faults:
  about: >-
    idle. The uplink of gw1 is down. compute1 drops tunnel packets of 234 bytes or more, and has a wrong NOARP entry for gw1, which the
    record does not list. A route, an anti-spoofing rule and a jump rule were deleted
  base: six-obvious-faults
  playbook: analyse
  truth:
    outcome: faults
    causes: [underlay.link.admin_up@gw1, underlay.firewall.ports@compute1, underlay.ping.peer@*, topology.translation@*]
    affected_vms: [db1, db2, web1, web2]

link-down-and-port-deleted:
  about: idle. The tunnel interface of compute1 is down, and the port that links network web to its router was deleted
  base: link-down-and-port-deleted
  playbook: analyse
  truth: {outcome: faults, causes: [underlay.link.admin_up@compute1, topology.translation@*]}

healthy-commands-cut-off:
  about: healthy, on hosts so slow that most commands were cut off
  base: healthy-commands-cut-off
  playbook: analyse
  truth: {outcome: incomplete, causes: []}

# From here on, each record holds one fault that `make random-faults` drew.

drawn-filter-with-a-mac:
  about: idle. A flower filter on compute1 drops the tunnel packets from gw1, and also compares their source MAC address
  base: drawn-filter-with-a-mac
  playbook: analyse
  truth: {outcome: faults, causes: [underlay.link.filter@compute1], most_causes: 1, functions: {tunnels: broken}}

drawn-sessions-keep-breaking:
  about: idle. A rule on compute1 puts most packets into another conntrack zone, so its ZooKeeper connections are reset every other second
  base: drawn-sessions-keep-breaking
  playbook: analyse
  truth: {outcome: faults, causes: [nsdb.events.expired@compute1], functions: {connections: broken}}

drawn-source-nat-to-zookeeper:
  about: idle. compute1 gives its packets to ZooKeeper a foreign source address. Its sessions are still established, but stuck
  base: drawn-source-nat-to-zookeeper
  playbook: analyse
  truth: {outcome: faults, causes: [nsdb.zookeeper.connect@compute1], screen_says: [NETMAP --to 192.0.2.56]}

drawn-tap-rewrites-a-port:
  about: idle. An nftables rule without a counter gives the HTTP packets of db2 another port on its tap
  base: drawn-tap-rewrites-a-port
  playbook: analyse
  truth: {outcome: faults, causes: [underlay.link.filter@compute1], affected_vms: [db2]}

drawn-tap-rewrites-a-mac:
  about: idle. An nftables rule gives the TCP packets of web2 another source MAC address, so port security drops them
  base: drawn-tap-rewrites-a-mac
  playbook: analyse
  truth: {outcome: faults, causes: [underlay.link.filter@gw1], affected_vms: [web2]}

drawn-unknown-match-on-lo:
  about: with traffic. A rule with the match devgroup drops all that gw1 sends on lo
  base: drawn-unknown-match-on-lo
  playbook: analyse
  truth: {outcome: faults, causes: [underlay.firewall.ports@gw1], most_causes: 1, no_fix_says: [midolman restart]}

drawn-unknown-match-on-lo-idle:
  about: the same rule, 12 s after the last connection
  base: drawn-unknown-match-on-lo-idle
  playbook: analyse
  truth: {outcome: faults, causes: [underlay.firewall.ports@gw1], functions: {connections: broken}}

drawn-arp-is-dropped:
  about: idle. arptables on gw1 drops its ARP packets for compute1
  base: drawn-arp-is-dropped
  playbook: analyse
  truth: {outcome: faults, causes: [underlay.link.filter@gw1], most_causes: 1, no_fix_says: [VLAN]}

router-ports-without-addresses:
  about: no draw. Three router interfaces were added without the list of their subnets, so the cluster made their ports without an address
  base: router-ports-without-addresses
  playbook: analyse
  truth: {outcome: faults, causes: [topology.translation@*], most_causes: 3, says: [has no address in MidoNet], screen_never_says: [None]}

drawn-route-into-a-tap:
  about: idle. A point-to-point address on a tap of compute1 attracts its packets for gw1
  base: drawn-route-into-a-tap
  playbook: analyse
  truth: {outcome: faults, causes: [underlay.route.peers@compute1], no_fix_says: [nomaster]}

# The second round did not name these.

drawn-gateway-is-cut-off:
  about: the connectivity test. A broadcast route cuts gw1 off from SSH and ZooKeeper, so external hosts do not answer
  base: drawn-gateway-is-cut-off
  playbook: analyse
  truth: {outcome: faults, causes: [overlay.host.alive@gw1], most_causes: 1}

drawn-rule-with-a-mac:
  about: idle. A rule on gw1 drops UDP from the MAC address of compute1
  base: drawn-rule-with-a-mac
  playbook: analyse
  truth: {outcome: faults, causes: [underlay.firewall.ports@gw1], most_causes: 1, functions: {tunnels: broken}}

drawn-arp-is-rewritten:
  about: with traffic. arptables gives the ARP packets of compute1 a foreign source address, so pings get through only now and then
  base: drawn-arp-is-rewritten
  playbook: analyse
  truth: {outcome: faults, causes: [underlay.link.filter@compute1], no_fix_says: [bond, VLAN]}

drawn-arp-is-rewritten-idle:
  about: the same rule without traffic
  base: drawn-arp-is-rewritten-idle
  playbook: analyse
  truth: {outcome: faults, causes: [underlay.link.filter@compute1], no_fix_says: [bond, VLAN]}

drawn-arp-to-zookeeper-is-rewritten:
  about: arptables gives the ARP requests of gw1 for ZooKeeper a foreign MAC address. Its agent has ended itself, and the second round was lost
  base: drawn-arp-to-zookeeper-is-rewritten
  playbook: analyse
  truth: {outcome: faults, causes: [underlay.link.filter@gw1, agent.process.midolman@gw1], no_fix_says: [VLAN], screen_never_says: ["missing: none"]}

drawn-local-route-deleted:
  about: compute1 has its tunnel address, but not the local route for it. The draw was repeated once those routes were collected
  base: drawn-local-route-deleted
  playbook: analyse
  truth: {outcome: faults, causes: [underlay.addr.tunnel_ip@compute1], no_fix_says: [VLAN]}
