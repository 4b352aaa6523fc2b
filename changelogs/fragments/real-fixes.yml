---
minor_changes:
  - Each difference between Neutron and MidoNet has its own fix. Objects that MidoNet lacks are copied from Neutron, and nothing is deleted
    under a running VM.
  - The ``openstack`` and ``midonet-cli`` commands of fixes were run against real servers; ``docs/behaviour.md`` has the results.
bugfixes:
  - Fixes no longer advise ``openstack port set --enable`` or ``subnet set --gateway`` with an unchanged value, for which the client sends nothing.
  - Fixes no longer switch SNAT off and on or set a gateway again, which failed or changed the router's address.
  - A floating IP is associated again with its fixed address, so that it does not stay detached from a port with several addresses.
  - Fixes that update a subnet restore the routes that MidoNet then takes from load balancers.
  - Commands name the network, subnet, host and tunnel zone where these are known.
