---
minor_changes:
  - New checks cover reverse path drops, bonds and LACP, link speed, flapping links, netem, netmasks, outdated permanent ARP entries, conntrack,
    reassembly, memory and swap, CPU and I/O wait, shared host names, an agent that ran out of memory, and ZooKeeper's session timeout.
  - An unusual but possibly harmless value, such as a slower card, is reported only when it explains something that nothing else does.
  - Hung cards, soft lockups, crashes and rejected transceivers in the kernel log are reported as causes.
  - When Java refuses to start the agent, the cause quotes the reason.
  - A suspected host is also compared with its peers by offloads, network sysctls, and UDP and listen queue errors.
bugfixes:
  - Packets that a card missed count as dropped.
  - Tunnel packets that one host loses are no longer blamed on its kernel version.
  - In a large fleet, a path with a small MTU is no longer reported a second time for the pairs that were not pinged.
