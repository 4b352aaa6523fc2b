---
# The lists of a healthy cloud's facts that may be empty without a fault or a gap, by reason (test_empty_lists.py).
Nothing was logged, counted or changed lately:
  [agent.log.files, agent.log.loggers, agent.log.messages, agent.log.newest, agent.log.newest.stack, agent.log.signatures, api.log.files,
   api.log.loggers, api.log.messages, api.log.newest, bgp.log.files, kernel_log.events, kernel_log.messages, neighbours, stack.carrier_changes,
   stack.discards, topology.changes, tunnels.peers, zookeeper.log.files, zookeeper.log.loggers, zookeeper.log.messages, zookeeper.log.newest]
Checks read another fact from the same output, with which the list would be empty too:
  [api.config.files, bgp.namespaces, datapath.samples, files.found, files.needed, kernel.modules, links.flags, names.addresses,
   nsdb.sessions, processes, topology.all_ports.bgp_sessions, topology.bindings, topology.chains]
Established sessions or answered pings show that what it configures works:
  [bgp.routers.configured.neighbours, bgp.routers.configured.networks, routes, routing_rules, topology.bgp_peers]
The screen says that a check could not run, or warns, and no function needs that check:
  [agent.config.zookeeper_servers, bgp.routers.sessions, nsdb.zookeeper, probes.ping_full_size, zookeeper.clients,
   topology.neutron.networks, topology.neutron.ports, topology.neutron.security_group_rules, topology.neutron.security_groups,
   topology.neutron.subnets, topology.neutron_copy.networks, topology.neutron_copy.ports, topology.neutron_copy.security_group_rules,
   topology.neutron_copy.security_groups, topology.neutron_copy.subnets]
It describes the host, and helps to explain failures that other facts show:
  [agent.packages, filesystems, link_settings, link_settings.offloads, names, server_pings, sockets.owners, stack.reverse_path_filter,
   stack.sysctls, topology.hosts.addresses, topology.interfaces, topology.interfaces.addresses]
A rule without this condition still keeps every promise of this cloud:
  [topology.rules.in_ports, topology.rules.source_ports]
