---
minor_changes:
  - >-
    Every counter of discarded packets that grows beside real traffic is checked (``underlay.packets.discarded``): checksums, IPsec, queueing
    disciplines, taps and the agent's queues. So are duplicated pings, partial loss in a tunnel, and a firewall rule that is only partly understood
    but counts tunnel packets. The firewall is now listed in both rounds.
  - >-
    Warnings that are true of all subjects are one fault (``fails_when_all`` in a check): no gateway has a default route, every BGP session flaps,
    or none brings a prefix.
  - >-
    When all hosts fail with one configured address or name, that is accused instead of the hosts. The API of another cloud, a wrong address in
    a tunnel zone and a BGP peer outside its subnet are each one cause. A cause that shows only an effect is no longer called direct evidence.
  - >-
    A host that is cut off explains whatever it fails to reach. Failures that are scattered over pairs of hosts are one bad path of a bond or ECMP
    group, and a peer that does not answer is pinged again by other processes.
