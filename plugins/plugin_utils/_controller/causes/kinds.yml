# The kind of each property of a host's facts, for what sets a host apart from its peers (outliers.py). The first pattern that fits counts;
# what no pattern fits is a setting.
#
#   identity   a host's own, told elsewhere, or without meaning for others: not compared
#   name       names the row of a list that it stands in
#   seen       what the host sees of others, or they of it: an effect more often than a cause
#   load       how much it has to do
#   state      how it is
#   setting    how it is set up
- identity: [connectivity, libvirt.domains*]
- identity: [about, probes, tunnels, neighbours, host.*name, host.address, host.groups, host.answer*, host.missing, host.without_agent, host.uid]
- identity: ["*mac", "*pid", "*pids", "*index", "*number", "*epoch_s", "*seconds", "*host_id", "*.log", "*.last", "*.bus", "*.last_age_s", agent.hosts]
- identity: [links.flags, "links.?x_*", links.oper_state, addresses.address, addresses.scope, filesystems.*_bytes, firewall.nftables, firewall.rules.*s]
- identity: [firewall.rules.chain, firewall.rules.target, firewall.rules.goto, firewall.rules.option, "kernel.ovs_*", clock.skew*, clock.offset_s]
- identity: [clock.sources.offset_s, clock.sources.answered, stack.counters, kernel_log, sockets.owners, sockets.link, names.addresses, processes.age_s]
- identity: [datapath.ports, datapath.hits, datapath.misses, datapath.lost, zookeeper.zxid, zookeeper.samples, zookeeper.ephemerals]
- identity: [zookeeper.config.my_id, zookeeper.tree, cassandra.config.*_address, "*servers", "*seeds"]
- identity: [firewall.new_drops, firewall.chains.bytes, firewall.chains.packets, stack.member_failures, stack.discards, queues, metadata.nova_result]
- identity: [bgp.routers.router_id, bgp.routers.paths, bgp.routers.zebra, agent.meters]
- identity: [files, clock.timezone, clock.utc_offset_s, memory.*_bytes, "*.running", nsdb, zookeeper.ruok, zookeeper.serving, zookeeper.mode]
- identity: [clock.stratum, bgp.software, agent.watchdog, agent.restarts_last_hour, datapath.delta.lost*]
- identity: [server_pings, watch, zookeeper.followers_synced, cassandra.native_answers, agent.last_exit_code, agent.jvm_error, agent.last_output, agent.ended_*]
- identity: ["*.probe_lost", agent.restarts_stopped, agent.session_lost, agent.pipeline.age_s, agent.starts_last_hour, firewall.loaded]
- identity: [agent.minions_errors, agent.pipeline.throughput, datapath.delta.flows, datapath.delta.sent_packets, stack.proxy_arp.entries]
- name: [links.name, addresses.link, addresses.family, routes.destination, routing_rules.source, routing_rules.destination, routing_rules.table]
- name: [filesystems.mount, clock.sources.name, "firewall.*name", firewall.rules.text, sockets.protocol, sockets.port, sockets.address, link_settings.name]
- name: [bonds.name, bonds.members.name, memory.swapped.program, stack.*.link, security.denials.system, security.denials.command, security.denials.object]
- name: [stack.sysctls.name, names.name, processes.program, agent.packages.name, "datapath.*name", nsdb.*.server, nsdb.sessions.process]
- name: [zookeeper.config.servers.host, zookeeper.clients.address, zookeeper.peers.server, cassandra.ring.address, cassandra.pools.name, cassandra.dropped.type]
- name: [cassandra.schema_versions.version, bgp.routers.namespace, "bgp.*.address", "bgp.*.network", bgp.routers.links.name]
- seen: [clock.daemon, security.denials*, firewall.chains]
- seen: [nsdb.*, "*.clients", "*.clients.*", zookeeper.peers*, cassandra.ring*, cassandra.schema_versions*, clock.sources*, clock.disagree*, bgp.routers.*]
- setting: [processors.count]
- load: [cassandra.heap_used_bytes, zookeeper.open_files, zookeeper.outstanding*]
- load: ["*.count", "*.connections", "*flows", "*packets*", "*latency*", processors.delta.idle_ratio]
- load: [processors.delta.user_ratio, processors.delta.system_ratio, processors.blocked, "*uptime_s", "*size_bytes", "*children"]
- state: [sockets, memory.*, "*used_ratio", "*.up", "*carrier*", "*admin_up", "*.delta.*", processes, "*age_s", "*.synced", security.*]
