---
# Facts of a host that no check, cause or report reads by name, by reason (test_fact_readers.py). * stands for any text.
# Before you add one: if a value of it means that packets are lost or a function is missing, it needs a check instead.

checked through another fact that is derived from it:
  - bonds.*aggregator
  - bonds.*partner_mac
  - clock.sources.daemon_state
  - clock.sources.reach
  - kernel.modules
  - memory.swapped
  - probes.arping.macs
  - bonds.members.distributing
  - datapath.delta.hits
  - datapath.ports.delta.error_ratio
  - links.rx_crc_errors
  - links.rx_missed
  - links.tx_carrier_errors
  - links.delta.error_ratio
  - stack.counters.*        # stack.discards has all that grow
  - stack.delta.*
  - stack.*.changes
  - upcalls.user_features
  - zookeeper.config.secure_client_port
  - "*.last_epoch_s"

settings and load that no check has a limit for, shown by midonet_facts and the info modules:
  - "*.config.max_heap_bytes"
  - agent.pipeline.packets_on_hold
  - agent.settings.max_bgp_peer_routes
  - agent.starts_last_hour
  - bgp.routers.sessions.*
  - cassandra.exceptions
  - cassandra.heap_*_bytes
  - cassandra.native_versions
  - cassandra.pools
  - cassandra.ring.*
  - host.os_id
  - link_settings.*
  - links.qdisc
  - links.udp_port
  - processors.delta.*_ratio
  - security.apparmor.complaining
  - security.denials.object_class
  - stack.reverse_path_filter
  - stack.sysctls
  - zookeeper.clients.*
  - zookeeper.latency_ms.*
  - zookeeper.limits.min_session_timeout_ms

for midonet_facts and the info modules only:
  - "*pid"
  - "*.index"
  - "*.?x_bytes"
  - "*.log.*"
  - agent.minions_errors.logger
  - agent.meters
  - agent.tracers
  - api.application
  - api.config.client_api_url
  - api.system_state.version
  - bgp.files.*
  - bgp.routers.paths.*
  - bgp.routers.routes.*.next_hop
  - bgp.routers.routes.*.valid
  - bgp.routers.zebra.*
  - bgp.software
  - cassandra.compactions
  - datapath.hits
  - datapath.linux_bridges
  - datapath.open_vswitch
  - files.found.size_bytes
  - filesystems.size_bytes
  - firewall.firewalld
  - memory.*_bytes
  - processors.boot_epoch_s
  - zookeeper.tree.children
  - zookeeper.zxid
