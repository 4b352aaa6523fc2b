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
