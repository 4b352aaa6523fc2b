---
minor_changes:
  - trace - begins with a simulation of the virtual topology, which needs no traffic and works from a record. It names the rule, route or
    device that decides, and the command that changes it. What the hosts see is then compared with it.
  - trace - the far end can be ``dhcp``, ``metadata``, or the address of a load balancer or router.
  - locate - says whether the virtual topology lets the VM reach DHCP, the metadata service and the outside.
  - trace, locate - ask one API host, and in a Neutron cloud only for the rules, routes and tables on the path.
bugfixes:
  - trace - no longer says that a security group lets traffic in because MidoNet's copy of Neutron's objects has a rule for it.
  - trace, locate - no longer take a load balancer for a router or an uplink, or say that MidoNet lacks a port that it has or never makes.
