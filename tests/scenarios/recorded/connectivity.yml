---
# The real records in tests/recorded/connectivity, as they were made.

connectivity-healthy:
  about: healthy and without VMs; the agents had just started
  base: connectivity-healthy
  playbook: analyse
  vars: {midonet_rules: record}
  truth: {outcome: healthy, causes: [], screen_says: [3 host pairs tested], screen_never_says: [mdt, midonet-diagnostics-]}

connectivity-left-behind:
  about: healthy, without a test; an earlier one was killed, and the API host's timer was disabled
  base: connectivity-left-behind
  playbook: analyse
  vars: {midonet_rules: record}
  truth:
    outcome: healthy
    causes: []
    screen_says: ['left its router, bridges and chain in MidoNet', begin with midonet-diagnostics-97101c5, not tested tunnels]
    screen_never_says: [mdt]

connectivity-after-a-killed-one:
  about: healthy; this test removed the objects of that one
  base: connectivity-after-a-killed-one
  playbook: analyse
  vars: {midonet_rules: record}
  truth: {outcome: healthy, causes: [], screen_says: [3 host pairs tested], screen_never_says: [cut short]}

connectivity-healthy-way-out:
  about: healthy, with an edge router and a static uplink on gw1
  base: connectivity-healthy-way-out
  playbook: analyse
  vars: {midonet_rules: record}
  truth: {outcome: healthy, causes: [], screen_says: [3 host pairs tested, ', outside ']}

connectivity-topology-thread-hung:
  about: the agent on compute2 keeps its session, but its thread for the topology is suspended
  base: connectivity-topology-thread-hung
  playbook: analyse
  vars: {midonet_rules: record}
  truth: {outcome: faults, causes: [connectivity.agent.port@compute2]}

connectivity-no-route-back:
  about: the router outside has no route to the external network
  base: connectivity-no-route-back
  playbook: analyse
  vars: {midonet_rules: record}
  truth: {outcome: faults, causes: [connectivity.gateway.outside@compute1]}

connectivity-tcp-dropped:
  about: a tc filter on the tunnel device of gw1 drops incoming TCP
  base: connectivity-tcp-dropped
  playbook: analyse
  vars: {midonet_rules: record}
  truth:
    outcome: faults
    causes: [connectivity.tunnel.protocols@compute1, connectivity.tunnel.protocols@compute2, connectivity.tunnel.protocols@gw1]
    screen_says: ['gw1: the tunnel loses bridged TCP', 1 cause]

connectivity-output-thread-hung:
  about: the agent on compute1 keeps its session, but its thread that writes to the datapath is suspended
  base: connectivity-output-thread-hung
  playbook: analyse
  vars: {midonet_rules: record}
  truth: {outcome: faults, causes: [connectivity.agent.arp@compute1]}

connectivity-flow-state-dropped:
  about: a tc filter on gw1 drops the flow state that it sends
  base: connectivity-flow-state-dropped
  playbook: analyse
  vars: {midonet_rules: record}
  truth: {outcome: faults, causes: [connectivity.filter.replies@gw1]}

connectivity-udp-rate-limit:
  about: iptables on compute2 accepts one UDP packet a second
  base: connectivity-udp-rate-limit
  playbook: analyse
  vars: {midonet_rules: record}
  truth:
    outcome: faults
    causes: [underlay.firewall.ports@compute2]
    screen_says: [--hashlimit-above, 1 cause]

connectivity-delayed:
  about: compute1 delays its tunnel packets by 1.5 s
  base: connectivity-delayed
  playbook: analyse
  vars: {midonet_rules: record}
  truth:
    outcome: faults
    causes: [connectivity.tunnel.delay@compute1, connectivity.tunnel.delay@compute2, connectivity.tunnel.delay@gw1]
    screen_says: [between compute1 and 2 other hosts, 1 cause]

connectivity-watch-tunnel-port:
  about: the network drops UDP 6677 towards compute2 for 5 s in 20
  base: connectivity-watch-tunnel-port
  playbook: analyse
  vars: {midonet_rules: record}
  truth:
    outcome: faults
    causes: [connectivity.watch.tunnel@compute1, connectivity.watch.tunnel@compute2, connectivity.watch.tunnel@gw1]
    screen_says: [between compute2 and 2 other hosts, for about 5 s, 1 cause]

connectivity-2015.06-healthy:
  about: healthy, with GRE; the logs have the errors that follow the removal of a test network
  base: connectivity-2015.06-healthy
  playbook: analyse
  vars: {midonet_rules: record}
  truth: {outcome: healthy, causes: [], screen_says: [1 host pair tested]}

connectivity-2015.06-gre-dropped-one-way:
  about: the network drops GRE from compute1 to compute2
  base: connectivity-2015.06-gre-dropped-one-way
  playbook: analyse
  vars: {midonet_rules: record}
  truth: {outcome: faults, causes: [connectivity.tunnel.delivery@compute1]}

connectivity-2015.06-watch-large-packets:
  about: the network drops large tunnel packets for 5 s in 20
  base: connectivity-2015.06-watch-large-packets
  playbook: analyse
  vars: {midonet_rules: record}
  truth:
    outcome: faults
    causes: [connectivity.watch.full_size@compute1, connectivity.watch.full_size@compute2]
    screen_says: [for about 5 s every 20 s]
