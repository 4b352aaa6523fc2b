---
minor_changes:
  - A running VM whose port is administratively down gets a warning that names it (``topology.port.vm_admin``), and ``trace`` names that port.
  - "``trace`` names the chain and rule in a tracer's log, shows names in place of UUIDs, and names a router that has no route to a VM."
  - flows_info - filters also match flows whose mask lets the wanted packets through; ``wildcards=false`` turns that off.
  - "``make demo-real`` diagnoses records of clouds with real MidoNet agents."
bugfixes:
  - The kernel's ``gre0``, ``gretap0`` and ``erspan0`` in a BGP namespace are no longer a fault, and no longer explain a lost session.
  - The few packets that a healthy GRE port drops are no longer a fault.
  - An unbound port under a running VM is a fault in clouds without Neutron too.
  - "``trace`` and ``locate`` find a silent VM, which the MAC table has forgotten, by its DHCP entry and its tap."
  - An agent that was killed, stopped or ended by its watchdog is reported as such, without errors that it had survived.
  - Errors that the agent got over, or that an earlier process logged, are no longer a warning.
  - "``trace`` calls a path working when it shares a flow out of the tunnel and the counts of both hosts agree."
  - flows_info - a flow that matches any EtherType is no longer counted under that of its first packet.
  - "``locate`` no longer fails because of another VM's tap."
  - The agents' ZooKeeper servers are checked against a standalone server too.
  - A datapath that was deleted under a running agent gets the fix to restart the agent.
  - A host that has loaded ``nf_tables`` without any rule has an empty firewall, even without ``nft``.
