---
minor_changes:
  - VMs with static addresses are verified, even when they are idle. ``ADDRESS@VM`` tells ``trace`` an address that no table has.
  - ARP is simulated, and a router's ARP entry with the wrong MAC address is reported.
  - Networks without Neutron get warnings about a forgotten route, an unlinked router port, a gateway that nobody has, and an unserved VIP.
  - The simulation follows the release that runs, and NAT to a range of addresses has an outcome for each address.
  - The manual lists each field of MidoNet's data model as modelled, not simulated, or without effect.
bugfixes:
  - A router port that leads to a local segment is no longer taken for an uplink.
  - No ``openstack`` or ``neutron`` command is printed for an object that Neutron does not have.
  - A cause is kept if a confirmation round cannot check it, but confirms its symptom.
