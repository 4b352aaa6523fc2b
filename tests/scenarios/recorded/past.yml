---
# The real records in tests/recorded/past, as they were made.

past-five-faults:
  about: the ten cuts, of which four are not a tenant's own choice; and at 16:39:25 the edge's BGP network was deleted
  base: past-five-faults
  playbook: analyse
  truth:
    outcome: faults
    causes: [topology.promises@, topology.translation@, topology.port.bound@compute1]
    screen_says:
      - BGP network 203.0.113.0/24 of router edge was deleted at 16:39:25 UTC, not through Neutron
      - Until 2026-12-31 16:39 UTC, BGP network 203.0.113.0/24 of router edge had subnet 203.0.113.0/24
      - port pub1 was changed at 16:28:57 UTC
      - port app2 was changed at 16:30:38 UTC
    screen_never_says: [or a related object, pub1-prod]

past-zookeeper-stopped:
  about: all was repaired; then ZooKeeper was stopped, and both agents ended (smoke)
  base: past-zookeeper-stopped
  playbook: analyse
  truth:
    outcome: faults
    causes: [zookeeper.process@192.0.2.10]
    screen_says: [affects 7 VMs, 'as of 2026-12-31 16:42:53 UTC', unconfirmed]
    screen_never_says: [addresses of deleted ports]
