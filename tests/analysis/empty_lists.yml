---
# The lists of a healthy cloud's facts that may be empty without a fault or a gap, by reason (test_empty_lists.py).
# "nsdb:Kind" stands for all nodes of that kind.
Nothing was logged, counted or changed lately:
  [agent.log.files, agent.log.loggers, agent.log.messages, agent.log.newest, agent.log.newest.stack, agent.log.signatures, api.log.files,
   api.log.loggers, api.log.messages, api.log.newest, bgp.log.files, kernel_log.events, kernel_log.messages, neighbours, stack.carrier_changes,
   stack.discards, tunnels.peers, zookeeper.log.files, zookeeper.log.loggers, zookeeper.log.messages, zookeeper.log.newest, "nsdb:changes"]
Checks read another fact from the same output, with which the list would be empty too:
  [api.config.files, bgp.namespaces, bgp.routers.routes.table, datapath.samples, files.found, files.needed, kernel.modules, links.flags,
   names.addresses, nsdb.sessions, zookeeper.samples]
Established sessions or answered pings show that what it configures works:
  [bgp.routers.configured.neighbours, bgp.routers.configured.networks, routing_rules, "nsdb:BgpPeer", "nsdb:BgpStatus"]
The screen says that a check could not run, or warns, and no function needs that check:
  [agent.config.zookeeper_servers, bgp.routers.sessions, clock.sources, nsdb.zookeeper, probes.ping_full_size, zookeeper.clients]
It describes the host, and helps to explain failures that other facts show:
  [agent.packages, filesystems, link_settings, link_settings.offloads, names, server_pings, sockets.owners, stack.reverse_path_filter,
   stack.sysctls, "nsdb:HostState"]
The API has listed Neutron's copy later, and that list is used:
  ["nsdb:FloatingIp", "nsdb:NeutronNetwork", "nsdb:NeutronPort", "nsdb:NeutronRouter", "nsdb:NeutronSubnet", "nsdb:SecurityGroup"]
Without it, this cloud still satisfies every intent:
  ["nsdb:MacEntry", "nsdb:PortGroup"]
