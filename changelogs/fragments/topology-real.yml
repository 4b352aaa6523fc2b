---
bugfixes:
  - topology - a port's filter that has lost its rule for replies, and a router or network that is down only in MidoNet, are faults. A fault
    of an external network or edge router counts the VMs behind it, and one of SNAT leaves out those with a floating IP.
  - topology - lost routes, links and SNAT rules get a fix that leaves other traffic alone, and most causes a ``midonet-cli`` command that proves them.
  - trace - a wrong ARP entry or DHCP gateway is named as the deciding object.
  - agent, topology - the proofs of bindings list the bindings, which ``midonet-cli -e port ID show`` does not print.
