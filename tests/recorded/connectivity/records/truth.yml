---
# The fields are described in ../../agent-5.6.0/records/truth.yml.

connectivity-healthy:
  truth: healthy and without VMs; the agents had just started
  vars: &with_its_waivers {midonet_rules: record}
  exit: 0
  says: [3 host pairs tested]
  never: [mdt, midonet-diagnostics-]
connectivity-left-behind:
  truth: healthy, without a test; an earlier one was killed, and the API host's timer was disabled
  vars: *with_its_waivers
  exit: 0
  says: ["left its router, bridges and chain in MidoNet", begin with midonet-diagnostics-97101c5, not tested tunnels]
  never: [mdt]
connectivity-after-a-killed-one:
  truth: healthy; this test removed the objects of that one
  vars: *with_its_waivers
  exit: 0
  says: [3 host pairs tested]
  never: [cut short]
connectivity-healthy-way-out:
  truth: healthy, with an edge router and a static uplink on gw1
  vars: *with_its_waivers
  exit: 0
  says: [3 host pairs tested, ", outside "]
connectivity-topology-thread-hung:
  truth: the agent on compute2 keeps its session, but its thread for the topology is suspended
  vars: *with_its_waivers
  exit: 2
  causes: [connectivity.agent.port compute2]
connectivity-no-route-back:
  truth: the router outside has no route to the external network
  vars: *with_its_waivers
  exit: 2
  causes: [connectivity.gateway.outside compute1]
connectivity-tcp-dropped:
  truth: a tc filter on the tunnel device of gw1 drops incoming TCP
  vars: *with_its_waivers
  exit: 2
  causes: [connectivity.tunnel.protocols compute1, connectivity.tunnel.protocols compute2, connectivity.tunnel.protocols gw1]
  says: ["gw1: the tunnel loses bridged TCP", 1 cause]
connectivity-output-thread-hung:
  truth: the agent on compute1 keeps its session, but its thread that writes to the datapath is suspended
  vars: *with_its_waivers
  exit: 2
  causes: [connectivity.agent.arp compute1]
connectivity-flow-state-dropped:
  truth: a tc filter on gw1 drops the flow state that it sends
  vars: *with_its_waivers
  exit: 2
  causes: [connectivity.filter.replies gw1]
connectivity-udp-rate-limit:
  truth: iptables on compute2 accepts one UDP packet a second
  vars: *with_its_waivers
  exit: 2
  causes: [connectivity.tunnel.delivery compute1, connectivity.tunnel.delivery gw1]
  says: [between compute2 and 2 other hosts, --hashlimit-above, 1 cause]
connectivity-delayed:
  truth: compute1 delays its tunnel packets by 1.5 s
  vars: *with_its_waivers
  exit: 2
  causes: [connectivity.tunnel.delay compute1, connectivity.tunnel.delay compute2, connectivity.tunnel.delay gw1]
  says: [between compute1 and 2 other hosts, 1 cause]
connectivity-watch-tunnel-port:
  truth: the network drops UDP 6677 towards compute2 for 5 s in 20
  vars: *with_its_waivers
  exit: 2
  causes: [connectivity.watch.tunnel compute1, connectivity.watch.tunnel compute2, connectivity.watch.tunnel gw1]
  says: [between compute2 and 2 other hosts, for about 5 s, 1 cause]
connectivity-2015.06-healthy:
  truth: healthy, with GRE; the logs have the errors that follow the removal of a test network
  vars: *with_its_waivers
  exit: 0
  says: [1 host pair tested]
connectivity-2015.06-gre-dropped-one-way:
  truth: the network drops GRE from compute1 to compute2
  vars: *with_its_waivers
  exit: 2
  causes: [connectivity.tunnel.delivery compute1]
connectivity-2015.06-watch-large-packets:
  truth: the network drops large tunnel packets for 5 s in 20
  vars: *with_its_waivers
  exit: 2
  causes: [connectivity.watch.full_size compute1, connectivity.watch.full_size compute2]
  says: [for about 5 s every 20 s]
