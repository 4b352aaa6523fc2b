---
# How to show that a check failed. A key is a check ID or its first words; longer keys override shorter ones field by field.
#
#   run      a read-only command for the host of the finding
#   module   used where there is no command: the module that shows the data
#   group    where to run the module for a finding without a host; "api" always applies
#   item     the collected command whose output is quoted
#   section  only this "### section" of the output
#   line     a regular expression for the lines to mark. Leave it out when the fault is that a line is missing
#
# {name} and {key} belong to the finding's subject; other names are its values. Brackets keep pgrep from matching its own shell.

agent: {module: midonet_facts -a gather_subset=agent}
agent.bindings: &bindings {module: host_bindings_info, group: api, item: overlay.bindings}
agent.bindings.unique: {line: "{key}"}
agent.config.files: {run: ls -l /etc/midolman, item: agent.files}
agent.config.zk_hosts: {item: agent.config, line: '^\s*(zookeeper_hosts|root_key)'}
agent.host_id: {item: agent.host_id, line: "{key}"}
agent.jvm: {item: agent.log, line: OutOfMemoryError}
agent.log.errors: {item: agent.log, line: '\bERROR\b'}
agent.log.level: {item: agent.settings, line: "{level}"}
agent.process: {run: 'pgrep -a -f "[M]idolman" || echo stopped', item: agent.processes}
agent.process.uptime: {run: "", item: agent.watchdog_log, line: died}
agent.trace: {module: topology_info, group: api}
agent.version: {item: agent.packages, line: midolman}

api: {module: midonet_facts -a gather_subset=api}
api.http: {item: api.http, line: '^HTTP/\S+ [45]|^curl:'}
api.log: {item: api.log, line: "{message}"}
api.process: {item: agent.processes}

bgp: {module: bgp_info, group: gateway, item: bgp.summary}
bgp.config: {line: '^({other_as_peers}|{listed_as_peers}|{refused_as_peers})|local AS number'}
bgp.namespace: {item: bgp.namespaces}
bgp.neigh: {item: bgp.neighbours, line: "^{name}"}
bgp.ns.link: {item: bgp.links, line: '^\d+: {links_down}'}
bgp.prefixes: {line: "^{name}"}
bgp.process: {item: bgp.namespaces}
bgp.routes: {item: bgp.routes}
bgp.session: {line: "^{name}"}
bgp.uplink: *bindings

cassandra: {module: cassandra_info, group: cassandra}
cassandra.config.cluster: {item: cassandra.config, line: '^(cluster_name|listen_address|rpc_address)'}
cassandra.disk: &disk {run: "df -h {name}; df -i {name}", item: underlay.filesystems, line: '\b([5-9]\d|100)% +{name}$'}
cassandra.log: {item: cassandra.log, line: "{message}"}
cassandra.native_port: {item: cassandra.config, line: '^start_native_transport: *false'}
cassandra.process: {run: 'pgrep -a -f "[C]assandraDaemon" || echo stopped', item: agent.processes}
cassandra.ring: {run: nodetool status, item: cassandra.nodetool_status, line: '^(D.|U[^N]) +{name}'}

meta.host: {run: uptime}

nsdb: {module: nsdb_info, item: nsdb.sessions}
nsdb.cassandra.connect: {item: nsdb.cassandra_connect, line: "{result}"}
nsdb.zookeeper.connect: {item: nsdb.zookeeper_connect, line: "{result}"}

overlay: {module: datapath_info, item: overlay.datapath}
overlay.datapath.upcalls: {item: overlay.upcalls, line: "^datapath midonet "}
overlay.host: {module: host_bindings_info, group: api, item: overlay.hosts, line: "{key}"}
overlay.mtu: &link {run: "ip -s link show {name}", item: underlay.ip_link, line: '^\d+: {name}[:@]'}
overlay.tunnel.dropped: {line: "{name}"}
overlay.tunnel.errors: {line: "{name}"}
overlay.tunnel.udp_port: {module: midonet_facts -a gather_subset=agent, item: agent.settings, line: vxlan_overlay_udp_port}
overlay.zone: {module: tunnel_zone_info, group: api, item: overlay.tunnel_zones}
overlay.zone.address: {line: "{name}"}

topology: {module: topology_info, group: api}
topology.sync: {item: topology.neutron}
topology.port.admin: {item: topology.routers, line: "port {key}"}
topology.port.vm_admin: {item: topology.rest, line: "{key}"}
topology.port.bound: {<<: *bindings, line: "{key}"}
topology.router.state: {item: topology.routers, line: "router {key} name"}

underlay.access: {module: midonet_facts -a gather_subset=security, item: underlay.kernel_log, line: 'avc: +denied|apparmor="(DENIED|ALLOWED)"'}
underlay.access.selinux: {item: underlay.security}
underlay.addr: {run: ip addr show, item: underlay.ip_addr, line: "{name}"}
underlay.addr.tunnel_ip: {item: overlay.tunnel_zones}
underlay.conflict: *link
underlay.firewall: {module: firewall_info, item: underlay.firewall, line: "{rule}"}
underlay.kernel.conntrack: {run: sysctl net.netfilter.nf_conntrack_count net.netfilter.nf_conntrack_max}
underlay.kernel.messages: {run: dmesg -T | tail -n 50, item: underlay.kernel_log, line: "Killed process|table full|I/O error"}
underlay.kernel.ovs_loaded: {run: grep openvswitch /proc/modules, item: underlay.kernel_modules}
underlay.kernel.ovs_matches: {run: uname -r; modinfo -F vermagic openvswitch, item: underlay.kernel_modules, line: ^vermagic|not found}
underlay.kernel.reassembly: {run: nstat -asz IpReasmFails}
underlay.link.admin_up: *link
underlay.link.aggregation: &bond {run: "cat /proc/net/bonding/{name}"}
underlay.link.bond: *bond
underlay.link.carrier: *link
underlay.link.drops: &counters {run: "ip -s -s link show {name}", item: underlay.ip_link}
underlay.link.errors: *counters
underlay.link.flaps: *counters
underlay.link.lro_off: {run: "ethtool -k {name}"}
underlay.link.oper_up: *link
underlay.link.qdisc: {run: "tc -s qdisc show dev {name}"}
underlay.link.speed: {run: "ethtool {name}"}
underlay.mtu: *link
underlay.mtu.path:
  run: ping -n -c 3 -M do -s {payload} -I {from_address} {to_address}
  item: underlay.ping_full_size
  section: "{name}"
  line: &loss ' [1-9][\d.]*% packet loss|Frag needed|too long|is unreachable'
underlay.mtu.server: {run: "ping -n -c 3 -M do -s {payload} {name}", item: underlay.ping_servers, section: "{name}", line: *loss}
underlay.name.resolves: {run: "getent hosts {name}", item: underlay.names}
underlay.identity.unique: {run: hostname}
underlay.neigh: {run: "ip neigh show {name}", item: underlay.ip_neigh, line: "^{name} .*(FAILED|INCOMPLETE|PERMANENT)"}
underlay.ping: {run: "ping -n -c 20 -i 0.2 -I {from_address} {to_address}", item: underlay.ping, section: "{name}", line: *loss}
underlay.ping.server: {run: "ping -n -c 20 -i 0.2 {name}", item: underlay.ping_servers}
underlay.port: {run: ss -lunp, item: underlay.sockets}
underlay.resource: {run: vmstat 1 3}
underlay.resource.disk: *disk
underlay.route.default: {run: ip route show default, item: underlay.ip_route, line: ^default}
underlay.route.peers: {run: "ip route get {name}", item: underlay.ip_route, line: '^(\w+ )?{name}'}
underlay.route.rp_filter: {run: nstat -asz TcpExtIPReversePathFilter}
underlay.time: {module: midonet_facts -a gather_subset=clock, item: underlay.time_daemon}
underlay.time.offset: {line: '^System time|^\*'}
underlay.time.sources: {line: '^\^\?|\.INIT\.'}
underlay.time.synced: {line: 'Not synchronised|synchronized: no|^\^?x'}
underlay.time.timezone: {run: date, item: underlay.clock, line: "{timezone}"}

vm.tap.datapath: {module: datapath_info, item: overlay.datapath}
vm.tap.name: {run: "ip link show {name}", item: overlay.bindings, line: "{key}"}
vm.tap.up: *link

zookeeper: {module: zookeeper_info, group: zookeeper, item: zookeeper.srvr}
zookeeper.config: {item: zookeeper.config}
zookeeper.config.ensemble: {line: '^server\.|^\d+$'}
zookeeper.connections: {item: zookeeper.cons, line: "/{client}:"}
zookeeper.disk: *disk
zookeeper.followers: {item: zookeeper.mntr, line: synced_followers}
zookeeper.latency: {line: ^Latency}
zookeeper.log: {item: zookeeper.log, line: "{message}"}
zookeeper.mode: {line: "not currently serving|^Mode"}
zookeeper.open_files: {item: zookeeper.mntr, line: file_descriptor}
zookeeper.outstanding: {line: ^Outstanding}
zookeeper.process: {run: 'pgrep -a -f "[Q]uorumPeerMain" || echo stopped', item: agent.processes}
zookeeper.ruok: {item: zookeeper.ruok}
zookeeper.separate: {line: "^Mode: standalone"}
