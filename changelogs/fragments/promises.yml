---
major_changes:
  - >-
    ``troubleshoot`` simulates what Neutron's objects promise, for the whole cloud. The new check ``topology.promises`` names the rule, route or
    missing interface that cuts VMs off.
  - >-
    ``compare`` lists the connections that were lost or gained, and exits with 2 if one is lost or newly open to the outside, unless it is
    waived.
  - Without ``questions``, ``reachability_info`` returns who can reach whom, and with ``dest`` it writes that as JSON, CSV and a page.
minor_changes:
  - >-
    Subnets, routers and their ports, the contents of rules, address pairs, port security, MTUs and the state ``ERROR`` are compared with
    Neutron's database. The last line says so if Neutron could not be asked, or only in part.
  - >-
    A difference between Neutron and MidoNet is a fault if the simulation shows that a running VM is hurt by it or is open to more than was
    asked for, and else a warning. A VM that is too open used to be a warning.
  - NAT rules, group members, routers and ports that are left over in MidoNet are reported, and so are dead pool members and service containers.
bugfixes:
  - A trace to an address that VMs share, as with VRRP, names those VMs and no longer advises binding the port that reserves it.
