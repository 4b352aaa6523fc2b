---
minor_changes:
  - The inventory plugin also logs in with ``OS_*``, ``clouds.yaml`` or a Keystone token, and a refusal says what to set.
  - "``make setup`` and the execution environment install jmespath, netaddr and openstacksdk."
  - IPv4 VMs on a network that has an IPv6 subnet are a fault, because agents answer no DHCP there.
bugfixes:
  - Security group rules are no longer reported as missing from Neutron 13. A side that lists none of a kind is not trusted.
  - IPv6 addresses, ports with two addresses in one subnet, and floating IPs from a network on a router's interface are no longer faults.
  - A router is no longer an edge router because of the port of a service container.
  - The rules of a BGP speaker or VPN no longer make other packets "not simulated".
  - A load balancer's address no longer answers simulated pings, and a packet that leaves the cloud has not reached it.
