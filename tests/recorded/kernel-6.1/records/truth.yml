---
# The fields are described in ../../agent-5.6.0/records/truth.yml.

healthy-lacp-backup-team:
  truth: healthy, with stand-ins for the agents; an LACP bond, an active-backup bond and a team, each with a VLAN on top
  exit: 0
  says: [Healthy]
  never: [bond0, team0]
dead-member-under-hash:
  truth: >-
    with stand-ins for the agents; the switch port of one member of compute1's LACP bond passes nothing but LACP, and the ARP target of compute2's
    bond does not exist
  exit: 2
  causes: [underlay.ping.peer compute1, underlay.ping.peer compute2, underlay.ping.peer gw1]
  says: [one of several paths to and from compute1 is bad, bond0 has counted 58 link failures]
