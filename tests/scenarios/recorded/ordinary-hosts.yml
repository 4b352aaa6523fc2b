---
# The real records in tests/recorded/ordinary-hosts, as they were made.

healthy-icmp-limited:
  about: >-
    healthy, with traffic. gw1 accepts one echo request a second and drops the rest, and its rule had counted nothing before the run. It
    also limits SSH and SYNs, and compute1 has chains like kube-proxy's and Calico's
  base: healthy-icmp-limited
  playbook: analyse
  truth: {outcome: healthy, causes: [], broken: [], functions: {tunnels: seen_working}}

healthy-without-python:
  about: healthy, with traffic. compute1 has no Python on its path, and gw1 has an IPsec policy for libvirt's port
  base: healthy-without-python
  playbook: analyse
  truth: {outcome: incomplete, screen_says: [install python3 (package python3)]}

healthy-storage-vlan-and-bond:
  about: healthy, with traffic. compute1 has a storage VLAN with its own routing table, and gw1's tunnel address is on an active-backup bond
  base: healthy-storage-vlan-and-bond
  playbook: analyse
  truth: {outcome: healthy, causes: [], screen_never_says: [unknown tables]}

arp-off-on-the-peer:
  about: idle, with all connections between the hosts dead. ARP is switched off on the tunnel interface of gw1
  base: arp-off-on-the-peer
  playbook: analyse
  truth: {outcome: faults, causes: [underlay.link.arp@gw1], says: [ARP is switched off]}

tunnel-interface-bound:
  about: with traffic, and all connections between the hosts dead. The tunnel interface of compute1 is bound to a port of a bridge
  base: tunnel-interface-bound
  playbook: analyse
  truth: {outcome: faults, causes: [underlay.link.standalone@compute1], affected_vms: [db2, web1], vms: {affected: 2, fine: 2},
          no_fix_says: [VLAN]}

uplink-admits-one-range:
  about: with traffic, and all connections with the outside dead. A chain on the uplink drops all IPv4 that is not from 192.0.2.128/25
  base: uplink-admits-one-range
  playbook: analyse
  truth:
    outcome: faults
    causes: [bgp.uplink.admission@gw1]
    affected_vms: [db1, db2, web1, web2]
    broken: [outside]

default-route-without-next-hop:
  about: with traffic, and all connections with the outside dead. The default route of router edge has lost its next hop
  base: default-route-without-next-hop
  playbook: analyse
  truth:
    outcome: faults
    causes: [topology.translation@*]
    affected_vms: [db1, db2, web1, web2]
    broken: [outside]

vxlan-port-taken:
  about: idle, with the VMs of compute1 cut off. A VXLAN device of Linux has udp/4789 there, so the agent never finishes starting
  base: vxlan-port-taken
  playbook: analyse
  truth:
    outcome: faults
    causes: [underlay.port.conflict@compute1]
    affected_vms: [db2, web1]
    says: ['4789']
    screen_says: [ip link del vxlan.calico]
    no_fix_says: [--bind-port]
