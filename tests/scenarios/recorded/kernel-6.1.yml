---
# The real records in tests/recorded/kernel-6.1, as they were made.

healthy-lacp-backup-team:
  about: healthy, with stand-ins for the agents; an LACP bond, an active-backup bond and a team, each with a VLAN on top
  base: healthy-lacp-backup-team
  playbook: analyse
  truth: {outcome: healthy, causes: [], screen_says: [Healthy], screen_never_says: [bond0, team0]}

dead-member-under-hash:
  about: with stand-ins for the agents; the switch port of one member of compute1's LACP bond passes nothing but LACP, and the ARP target of compute2's bond does not exist
  base: dead-member-under-hash
  playbook: analyse
  truth:
    outcome: faults
    causes: [underlay.ping.peer@compute1, underlay.ping.peer@compute2, underlay.ping.peer@gw1]
    screen_says: [one of several paths to and from compute1 is bad, bond0 has counted 58 link failures]
