---
# The settings and states that can produce a failure. One of them is a cause only if every failing part has it and no working twin does
# (docs/twins.md). Addresses, IDs and roles do not belong here.
#
#   causes     the failure modes that it can produce; a check names its own under `failure`
#   of         whose setting it is. host (the default): any section of the output. interface: one that carries the failing traffic, or a
#              card below it. subject: the tap or BGP neighbour that the finding names
#   sources    the outputs that show it (../settings.py); sections, names: patterns for what to compare in them
#   groups     only hosts in these groups have it
#   unless     a section with this setting is switched off, and neither works nor fails
#   within     only twins that agree in this setting are compared
#   defaults   the values of settings that are left out
#   place      what a title calls the section
#   acts_through  an earlier factor that this one changes; if both differ, they are one difference
#   test, fix  how to confirm it without a change, and what to do then. {usual} is the value of most working twins
#
# Which values can do harm. Without any of these keys, every value can, if all working twins agree on another one.
#   harmful    those that match this regular expression
#   below      quantities below this one
#   lower_by   quantities that are lower than every twin's by at least this factor
#   logged     those whose name or value the failing service logs

# ---- interfaces, members of bonds, and taps
- &qdisc
  id: qdisc
  causes: [silence, loss, large_packets, delay, duplicates, queue]
  of: interface
  sources: [underlay.ip_link]
  names: [qdisc]
  harmful: netem|tbf|blackhole|plug
  test: "`tc -s qdisc show dev {section}` on {host} shows a delay, a rate limit or growing drops"
  fix: run `tc qdisc del dev {section} root` on {host}, which deletes all traffic shaping on {section}
- {<<: *qdisc, id: tap_qdisc, causes: [tap], of: subject, sections: &taps [tap*, vnet*]}
- &queue_length
  id: queue_length
  causes: [loss, queue]
  of: interface
  sources: [underlay.ip_link]
  names: [qlen]
  below: 100
  test: "`ip -s link show {section}; tc -s qdisc show dev {section}` on {host} shows drops that grow"
  fix: run `ip link set {section} txqueuelen {usual}` on {host}
- {<<: *queue_length, id: tap_queue_length, causes: [tap], of: subject, sections: *taps}
- &mtu
  id: mtu
  causes: [large_packets]
  of: interface
  sources: [underlay.ip_link]
  names: [mtu]
  lower_by: 1
  test: only packets that are larger than the MTU in `ip link show {section}` on {host} are lost
  fix: run `ip link set {section} mtu {usual}` on {host}, which may interrupt the link for some seconds
- {<<: *mtu, id: tap_mtu, causes: [tap], of: subject, sections: *taps}
- id: no_arp
  causes: [silence]
  of: interface
  sources: [underlay.ip_link]
  names: [NOARP]
  test: &arp_requests "`timeout 10 tcpdump -nl -i {section} arp` on {host} shows requests for its address, and no replies"
  fix: run `ip link set {section} arp on` on {host}
- id: xdp
  causes: [silence, loss, tunnel, large_packets]
  of: interface
  sources: [underlay.ip_link]
  names: [xdp*]
  test: packets that a peer sends are missing from `timeout 10 tcpdump -nl -c 100 -i {section}` on {host}, which sees only what XDP passes
  fix: find who attached the program. To remove it, run `ip link set {section} {name} off` on {host}, which may interrupt the link
- id: vlan
  causes: [silence]
  of: interface
  sources: [underlay.ip_link]
  names: [vlan id, vlan protocol]
  test: the switch port of {host} does not carry the VLAN that `ip -d link show {section}` shows
  fix: change the {name} of {section} to {usual} in the network configuration of {host}, and create the interface again
- id: bridge_port
  causes: [silence]
  of: interface
  sources: [links]
  names: [an address and the master]
  test: *arp_requests
  fix: move the address to the bridge, or run `ip link set {section} nomaster` on {host}, which interrupts the bridge's traffic
- id: bond_member
  causes: [silence, loss, tunnel, errors, queue]
  of: interface
  sources: [links]
  names: [traffic]
  harmful: outwards only|that it cannot send|with errors|with drops
  place: the bond member {section}
  test: "`ip -s link show {section}` on {host}, repeated, shows the same"
  fix: >-
    check the cable and switch port of {section}. Until then, run `ip link set {section} down` on {host}, which moves its traffic to the
    other members
- id: bond_mode
  causes: [silence, loss, duplicates]
  of: interface
  sources: [underlay.ip_link]
  names: [bond mode]
  harmful: active-backup|balance-[at]lb    # LACP shows whether the switch agrees, and a check has the modes that need a static channel
  test: the switch ports of {host} are set up like those of the working hosts, and not for the mode in `ip -d link show {section}`
  fix: change the mode of {section} to {usual} in the network configuration of {host}, which interrupts the link
- &offload
  id: tunnel_offload
  causes: [tunnel]
  of: interface
  sources: [underlay.link_settings]
  names: [tx-udp_tnl-*, rx-udp_tunnel-*, tx-gre-*, tx-checksum-ip-generic, tx-gso-partial, hw-tc-offload]
  harmful: "on"
  test: &captures >-
    the network is not at fault: UDP that an ordinary program (nc -u) sends between {host} and a failing peer reaches the tunnel's port both
    ways, as `timeout 10 tcpdump -nl -c 100 -i {section} udp` shows on each. With GRE, check that no switch or router filters it
  fix: run `ethtool -K {section} {name} off` on {host}, which may interrupt the link, and make it permanent
- <<: *offload
  id: segmentation
  causes: [segments]
  names: [large-receive-offload, rx-gro-hw, rx-gro-list, rx-udp-gro-forwarding, udp-fragmentation-offload]
- <<: *offload
  id: loopback
  causes: [silence]
  names: [loopback]
  test: "`timeout 10 tcpdump -nle -c 100 -i {section}` on {host} shows only its own frames"
- id: driver
  acts_through: tunnel_offload
  causes: [tunnel]
  of: interface
  sources: [underlay.link_settings]
  names: [version, firmware-version]
  within: driver
  test: *captures
  fix: give the card of {section} on {host} the driver and firmware of the working hosts, which interrupts the link

# ---- the kernel
- &route
  id: route_mtu
  causes: [large_packets]
  sources: [underlay.ip_route]
  names: [mtu, mtu lock]
  place: the route to {section}
  test: the failing peers are behind the route that `ip route show {section}` shows on {host}
  fix: take {name} off that route on {host}, and out of its network configuration
- {<<: *route, id: route_hop_limit, causes: [silence], names: [hoplimit], below: 8}
- &sysctl
  id: ttl
  causes: [silence]
  sources: [underlay.resources]
  sections: [""]
  names: ["*/ip_default_ttl"]
  below: 8
  place: the kernel
  test: a failing peer answers when {host} pings it with the option -t 64
  fix: run `sysctl -w {name}={usual}` on {host}, and correct it in /etc/sysctl.d
- <<: *sysctl
  id: arp_replies
  names: ["*/arp_ignore"]
  below: 0
  harmful: "[28]"
  test: &no_arp_replies "`timeout 10 tcpdump -nl -i any arp` on {host} shows requests for its address, and no replies"
- {<<: *sysctl, id: arp_filter, names: ["*/arp_filter"], below: 0, harmful: "1", test: *no_arp_replies}
- <<: *sysctl
  id: neighbour_table
  causes: [silence, loss]
  names: ["*/gc_thresh3"]
  below: 512
  test: "`ip -4 neigh show nud all | wc -l` on {host} is close to that limit"
- <<: *sysctl
  id: input_backlog
  causes: [loss, queue]
  names: ["*/netdev_max_backlog"]
  below: 300
  test: the second column of `cat /proc/net/softnet_stat` on {host} grows
- <<: *sysctl
  id: fragment_memory
  causes: [reassembly, segments]
  names: ["*/ipfrag_high_thresh"]
  below: 262144
  test: the memory in `grep FRAG /proc/net/sockstat` on {host} is close to that limit
- <<: *sysctl
  id: socket_buffers
  causes: [upcalls]
  names: ["*/rmem_max"]
  below: 131072
  test: the column Drops of `cat /proc/net/netlink` on {host} grows
- <<: *sysctl
  id: local_ports
  causes: [connections]
  names: ["*/ip_local_port_range"]
  below: 1000
  test: "`ss -tan` on {host} shows that all of these ports are taken"
- <<: *sysctl
  id: listen_queue
  causes: [connections]
  groups: &servers [zookeeper, cassandra, api]
  names: ["*/somaxconn"]
  below: 50
  test: "`nstat -asz TcpExtListenOverflows` on {host} grows"
  fix: run `sysctl -w {name}={usual}` on {host}, correct it in /etc/sysctl.d, and restart the server, which interrupts its clients
- <<: *sysctl
  id: time_wait
  causes: [connections]
  groups: *servers
  names: ["*/tcp_tw_recycle"]
  below: 0
  harmful: "1"
  test: "`nstat -asz TcpExtPAWSPassive` on {host} grows"
- id: datapath_module
  causes: [tunnel, datapath]
  groups: &agents [compute, gateway]
  sources: [underlay.kernel_modules]
  sections: [modinfo]
  names: [version, intree]
  defaults: {intree: "N"}
  place: the openvswitch module
  test: "`dmesg | grep -i openvswitch` on {host} shows that this module was loaded before the failure began"
  fix: install the module that the working hosts have on {host}, and reboot it, which interrupts its VMs

# ---- BGP sessions
- &neighbour
  id: session_options
  causes: [bgp_session]
  of: subject
  groups: [gateway]
  sources: [bgp.config]
  sections: ["*.*.*.*"]
  unless: shutdown
  names: [passive, ttl-security, ebgp-multihop, port, bfd, strict-capability-match, dont-capability-negotiate, no activate, MD5 key,
          update-source, local-as]
  defaults: {ebgp-multihop: "1", MD5 key: not set}
  place: the BGP neighbour {section}
  test: BGP runs on the router at {section}, and that it is set up like the peers of the working sessions
  fix: set up the neighbour {section} on {host} like the working ones, which interrupts its session
- {<<: *neighbour, id: session_filters, causes: [bgp_routes], names: ["* in", no activate], defaults: {}}
- <<: *neighbour
  id: hold_time
  of: host
  sections: ["*"]
  names: [hold time]
  below: 10
  place: the BGP daemon
  test: the daemon's log on {host} shows that the hold timer expires
  fix: give {host} the BGP timers of the working gateways (bgp_holdtime and bgp_keepalive in mn-conf), which interrupts its sessions

# ---- members of a cluster, and agents
- &zookeeper
  id: zookeeper_protocol
  causes: [zookeeper_member]
  groups: [zookeeper]
  sources: [zookeeper.config]
  sections: [""]
  names: [tickTime, sslQuorum, portUnification, quorum.auth.*, multiAddress.enabled, reconfigEnabled, group.*, weight.*]
  defaults: {sslQuorum: "false", quorum.auth.enableSasl: "false", reconfigEnabled: "false"}
  place: zoo.cfg
  test: the log in /var/log/zookeeper on {host} shows the failure since the first start with this setting
  fix: make {name} in zoo.cfg on {host} match the working servers, and restart ZooKeeper there, which interrupts its clients
- {<<: *zookeeper, id: zookeeper_limits, names: [initLimit, syncLimit, cnxTimeout], defaults: {cnxTimeout: "5000"}, lower_by: 2}
- <<: *zookeeper
  id: zookeeper_throttle
  causes: [zookeeper_load]
  names: [globalOutstandingLimit, preAllocSize]
  defaults: {globalOutstandingLimit: "1000", preAllocSize: "65536"}
  lower_by: 2
- <<: *zookeeper
  id: zookeeper_log_disk
  causes: [zookeeper_load]
  names: [dataLogDir]
  defaults: {dataLogDir: left to dataDir}
  test: the disk of the transaction log on {host} is busier than on the working servers
  fix: stop ZooKeeper on {host}, which interrupts its clients, and move its transaction log to a disk of its own, as on the working servers
- {<<: *zookeeper, id: zookeeper_logged, causes: [zookeeper_start, zookeeper_member], names: ["*"], defaults: {}, logged: true}
- &cassandra
  id: cassandra_protocol
  causes: [cassandra_member]
  groups: [cassandra]
  sources: [cassandra.config]
  sections: [""]
  names: [storage_port, partitioner, endpoint_snitch]
  defaults: {storage_port: "7000"}
  place: cassandra.yaml
  test: /var/log/cassandra/system.log on {host} shows the failure since the first start with this setting
  fix: make {name} in cassandra.yaml on {host} match the working nodes, and restart Cassandra there, which interrupts its clients
- <<: *cassandra
  id: cassandra_clients
  causes: [cassandra_clients]
  names: [native_transport_port, start_native_transport]
  defaults: {native_transport_port: "9042"}
- {<<: *cassandra, id: cassandra_logged, causes: [cassandra_start, cassandra_member], names: ["*"], defaults: {}, logged: true}
- &agent
  id: agent_session
  causes: [agent_session]
  groups: *agents
  sources: [agent.settings, agent.config]
  names: ["*session_timeout", "*session_gracetime"]
  lower_by: 2
  place: the agent
  test: /var/log/midolman/midolman.log on {host} shows the failure since the first start with this setting
  fix: >-
    make {name} on {host} match the working agents (in mn-conf or /etc/midolman), and restart the agent, which interrupts its VMs' traffic
- {<<: *agent, id: agent_capacity, causes: [upcalls], names: ["*_threads", "*max_flow_count", "*buffer_pool*", "*burst_capacity"]}
- {<<: *agent, id: agent_logged, causes: [agent_start], names: ["*"], lower_by: 0, logged: true}
- &heap
  id: agent_heap
  causes: [agent_session, agent_memory, upcalls]
  sources: [agent.processes]
  sections: [Midolman]
  names: [-Xmx, MaxDirectMemorySize, MaxMetaspaceSize]
  lower_by: 2
  place: the agent's JVM
  test: its log on {host} shows long garbage collections or an OutOfMemoryError
  fix: raise its memory limit {name} on {host} to {usual}, and restart it, which interrupts its work
- {<<: *heap, id: zookeeper_heap, causes: [zookeeper_load, zookeeper_member], sections: [QuorumPeerMain], place: ZooKeeper's JVM}
- {<<: *heap, id: cassandra_heap, causes: [cassandra_member, cassandra_clients], sections: [CassandraDaemon], place: Cassandra's JVM}
- {<<: *heap, id: api_heap, causes: [api_load], sections: [ClusterNode, Bootstrap], place: the API server's JVM}
- &file
  id: zookeeper_files
  causes: [zookeeper_start]
  sources: [agent.files]
  sections: ["*/zoo.cfg"]
  names: [mode and owner, no content]
  harmful: "[0-7]?0?0 root|yes"
  test: the service's own user cannot read its settings in {section} on {host} (`ls -l {section}`)
  fix: give {section} on {host} the content, owner and mode that it has on a working host, and start the service
- {<<: *file, id: cassandra_files, causes: [cassandra_start], sections: ["*/cassandra.yaml", "*/cassandra-env.sh"]}
- {<<: *file, id: agent_files, causes: [agent_start], sections: ["*/midolman.conf", "*/midolman-env.sh", "*id.properties"], harmful: "yes"}
