---
# The real records in tests/recorded/fabric-2, as they were made. None has traces of clean flows, so none can name a switch or a link.

fabric2-old-kernel-firewall-lag-member:
  about: the hosts drop udp/6699, and half of the flows on one link are lost, which fails a tenth of the VMs' connections
  base: fabric2-old-kernel-firewall-lag-member
  playbook: analyse
  truth: {outcome: incomplete, causes: [], functions: {tunnels: unknown}, screen_says: [Open udp/6699 between the agents' hosts]}

fabric2-old-kernel-firewall-healthy:
  about: the hosts reject udp/6699, and the VMs lose nothing. But the counters of one tunnel are 23 % apart, which the record cannot refute
  base: fabric2-old-kernel-firewall-healthy
  playbook: analyse
  truth: {outcome: incomplete, causes: [], screen_says: [packets are lost between compute1 and compute5]}

fabric2-two-zones-cable-loses-3:
  about: all hosts are also in an unused zone, which the run has pinged. It sent no path probes, and a cable loses 3 %
  base: fabric2-two-zones-cable-loses-3
  playbook: analyse
  truth: {outcome: incomplete, causes: [], warnings: [], screen_says: [the pings went to a tunnel zone that the flows do not use]}

fabric2-old-kernel-udp-policer:
  about: the leaves let each host send 500 datagrams a second to udp/6699, and the VMs lose nothing
  base: fabric2-old-kernel-udp-policer
  playbook: analyse
  truth: {outcome: incomplete, causes: [], screen_says: [neither a repetition nor other packets]}

fabric2-one-second-outage:
  about: a spine dropped UDP for one second, from the first probe on
  base: fabric2-one-second-outage
  playbook: analyse
  truth: {outcome: incomplete, causes: [], screen_says: [neither a repetition nor other packets]}

fabric2-congested-link:
  about: 16 transfers fill one link, whose queue drops a few of the probes, but no ping
  base: fabric2-congested-link
  playbook: analyse
  truth: {outcome: incomplete, causes: [], screen_says: [between rack2 and the other racks], screen_never_says: [out of service]}

fabric2-numbered-spine-dead:
  about: each link has a /31, and one of four spines drops all packets between agents
  base: fabric2-numbered-spine-dead
  playbook: analyse
  truth:
    outcome: faults
    causes: [underlay.paths.fabric@]
    screen_says: ['the network between rack1, rack2 and rack3 drops all packets of 25% of the flows']

fabric2-address-hash-spine-dead:
  about: the switches hash only addresses, and one of four spines drops all packets between agents
  base: fabric2-address-hash-spine-dead
  playbook: analyse
  truth: {outcome: faults, causes: [underlay.paths.fabric@], screen_says: [no single part stands out], screen_never_says: [one at a time]}

fabric2-spraying-spine-dead:
  about: the leaves choose a spine for each packet, and one of four spines drops all packets between agents
  base: fabric2-spraying-spine-dead
  playbook: analyse
  truth:
    outcome: faults
    causes: [underlay.paths.fabric@]
    functions: {tunnels: broken}
    screen_says: ['the network between rack1, rack2 and rack3 loses 24% of the packets']
