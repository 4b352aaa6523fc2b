---
# Harmful values. One of them is a cause only if every failing part has it and no working twin does (docs/internals/twins.md).
# What may differ by design does not belong here: drivers, keys, offloads, heaps, VLANs, addresses and roles.
#
#   causes     the failure modes that it can produce; a check names its own under `failure`
#   of         whose setting it is. host (the default): any section of the output. interface: one that carries the failing traffic, or a
#              card below it. subject: the tap that the finding names
#   sources    the outputs that show it (settings.py); sections, names: patterns for what to compare in them
#   groups     only hosts in these groups have it
#   place      what a title calls the section
#   test, fix  how to confirm it without a change, and what to do then. {usual} is the value of most working twins
#
# Each entry has one of these keys, which say what does harm:
#   harmful    values that match this regular expression
#   below      numbers above 0 and below this one

# ---- interfaces, members of bonds, and taps
- &qdisc
  id: qdisc
  causes: [silence, loss, large_packets, delay, duplicates, queue]
  of: interface
  sources: [underlay.ip_link]
  names: [qdisc]
  harmful: netem|blackhole|plug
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
- id: mtu
  causes: [large_packets]
  of: interface
  sources: [underlay.ip_link]
  names: [mtu]
  below: 1500
  test: only packets that are larger than the MTU in `ip link show {section}` on {host} are lost
  fix: run `ip link set {section} mtu {usual}` on {host}, which may interrupt the link for some seconds
- id: no_arp
  causes: [silence]
  of: interface
  sources: [underlay.ip_link]
  names: [NOARP]
  harmful: "yes"
  test: &arp_requests "`timeout 10 tcpdump -nl -i {section} arp` on {host} shows requests for its address, and no replies"
  fix: run `ip link set {section} arp on` on {host}
- id: bridge_port
  causes: [silence]
  of: interface
  sources: [links]
  names: [an address and the master]
  harmful: .+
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

# ---- the kernel
- id: route_mtu
  causes: [large_packets]
  sources: [underlay.ip_route]
  names: [mtu, mtu lock]
  below: 1500
  place: the route to {section}
  test: the failing peers are behind the route that `ip route show {section}` shows on {host}
  fix: take {name} off that route on {host}, and out of its network configuration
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
  id: listen_queue
  causes: [connections]
  groups: [zookeeper, cassandra, api]
  names: ["*/somaxconn"]
  below: 50
  test: "`nstat -asz TcpExtListenOverflows` on {host} grows"
  fix: run `sysctl -w {name}={usual}` on {host}, correct it in /etc/sysctl.d, and restart the server, which interrupts its clients

# ---- servers and agents
- id: zookeeper_limits
  causes: [zookeeper_member]
  groups: [zookeeper]
  sources: [zookeeper.config]
  names: [initLimit, syncLimit]
  below: 2
  place: zoo.cfg
  test: the log in /var/log/zookeeper on {host} shows the failure since the first start with this setting
  fix: set {name} to {usual} in zoo.cfg on {host}, and restart ZooKeeper there, which interrupts its clients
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
