# Cause edges: which failed check explains which others.
#
# Grouped by cause. Each entry lists its effects, the join, and a one-sentence reason for the report.
#
#   explains       ids of the checks that fail as a consequence
#   through        instead of explains and join: names of `mechanisms`, whose effects all follow, from a warning too
#   join           which two findings belong together (joins.py):
#                    same    cause and effect on one host (and on one link, where both name a link)
#                    pair    a fault of a host explains every finding that touches the host, as observer or as far end
#                    centre  like pair, but only where the host fails with at least as many others as the far end does
#                    server  a fault of a server explains what its clients report about it, and its own other findings
#                    all     the whole fleet
#                    port, peer, zone   the same object
#   because        the reason
#   when           all of these must hold, else the edge does not apply (conditions.py); a missing value fails a condition
#   always         true: while the cause lasts, none of its effects under this join can pass. So when one passes, a cause that was not
#                  checked is no longer a possible explanation of the others
#   from_warning   true: a cause that only warns explains a failure, too, when no failure explains it. Without it a warning explains
#                  warnings only: most warnings say that something may fail one day
#   stands_in_for  the check that lies between the two and is not built yet; remove the entry when it is
#   source         where an edge comes from that the domain catalogue does not have
version: 1

rules:
  # These can fail without a fault, so they only become roots if other findings confirm them.
  gates:
    meta.host.answered:
      witnesses:                      # failures towards the host, seen by others
        underlay.ping.peer: {status: [fail]}
        nsdb.zookeeper.connect: {result: [timeout, unreachable]}
        nsdb.cassandra.connect: {result: [timeout, unreachable]}
      at_least: 2                     # different observers
      confirms: overlay.host.alive    # must not pass; if it is unknown, the cause is inferred
      title: "{host} is down: it does not answer, and {witnesses} cannot reach it"
  # An unknown check is ruled out if one of these passes on the same host (and link): it would have failed, too.
  refuted_by:
    meta.host.answered: [overlay.host.alive]
    underlay.link.admin_up: [underlay.link.carrier, underlay.link.oper_up]
    underlay.link.carrier: [underlay.link.oper_up]
    underlay.kernel.ovs_loaded: [overlay.datapath.exists]
    underlay.kernel.ovs_matches: [overlay.datapath.exists, underlay.kernel.ovs_loaded]
    overlay.datapath.upcalls: [overlay.datapath.lost]
    agent.process.midolman: [nsdb.zookeeper.session]
    zookeeper.process: [zookeeper.ruok, zookeeper.mode]
    zookeeper.ruok: [zookeeper.mode]
    zookeeper.disk: [zookeeper.mode]
    zookeeper.config.ensemble: [zookeeper.mode]
    cassandra.process: [cassandra.native_port]
    cassandra.disk: [cassandra.native_port]
    api.process: [api.http]
    bgp.process: [bgp.session]
    bgp.namespace: [bgp.process]
    bgp.ns.link: [bgp.session]
  # Present is not proven: without a symptom, or this value in the finding, such a root ranks with the warnings.
  candidates:
    underlay.firewall.ports: counter_moved
  # Values that can be unusual and right. An info finding of these checks is a clue: it is shown only as the inferred cause of something that
  # nothing else explains. Where they could not be checked, they cast no doubt on other causes.
  circumstantial: [
    underlay.link.speed, underlay.link.bond, underlay.ipsec.policy, underlay.conflict.datapath, underlay.link.failover,
    underlay.link.aggregation, underlay.addr.mask, underlay.route.rp_filter,
    underlay.route.unusual, underlay.kernel.reassembly, underlay.identity.unique, underlay.resource.memory, underlay.resource.cpu,
    underlay.packets.discarded, underlay.ping.duplicates, api.same_cloud, bgp.peer.address,
    underlay.resource.iowait, underlay.resource.load, underlay.link.qdisc, underlay.neigh.static, underlay.kernel.messages,
    agent.jvm.memory, zookeeper.config.timeout, zookeeper.open_files, zookeeper.log.errors, underlay.process.state,
    agent.process.started,
  ]
  # A fault makes services log all sorts of things, so what they keep logging is a cause only if nothing else has failed. Otherwise it is
  # a warning, or a symptom where an edge says so. One message on several hosts is one cause.
  logs: [agent.log.errors, api.log.errors, bgp.log.errors, cassandra.log.errors, overlay.datapath.messages, zookeeper.log.errors]
  # These messages name a fault that no other check finds, and are causes in any case.
  logged_faults: [nat_ports_exhausted, metadata_rejected, bgp_too_many_routes, vtep_error, neutron_sync_failed]
  # One object that several servers make up: what takes it down is shown as one cause.
  sets:
    zookeeper.quorum:
      title: ZooKeeper has no quorum
      members: are not serving
      member: is not serving
  # A finding of the whole fleet belongs to the hosts about which this other check speaks (else to every host).
  members:
    zookeeper.quorum: zookeeper.process
    zookeeper.followers: zookeeper.process
    cassandra.ring: cassandra.process
    bgp.redundancy: bgp.session
  # Findings about several hosts at once: the value that lists the others.
  hosts:
    underlay.addr.unique: others
    underlay.identity.unique: others
    agent.host_id.unique: twins
    agent.bindings.unique: also_on
    overlay.zone.address: owner
    topology.router.state: hosts
    topology.router.routes: learnt_by
  # Findings on several hosts about one object, and what names it: key or name of their subject.
  objects:
    underlay.addr.unique: key
    underlay.identity.unique: key
    underlay.packets.discarded: key
    agent.host_id.unique: key
    agent.bindings.unique: key
    overlay.zone.address: name
    zookeeper.connections: key
    bgp.peer.address: key
    bgp.neigh: key
    bgp.session: key
    bgp.prefixes: key
  # Configuration, not outcome: when all failing and no passing host have the same value here, the value is the cause.
  # What passing hosts have is read from them, or from what the failing finding calls common_<name>.
  shared_values:
    overlay.tunnel.udp_port: [overlay_udp_port]
    agent.config.zk_hosts: [zookeeper_servers, root_key]
    agent.version.fleet: [version]
    zookeeper.config.timeout: [limits.max_session_timeout_ms]
    underlay.mtu.consistent: [mtu]
    underlay.mtu.headroom: [mtu]
    overlay.mtu.dhcp: [told]
    underlay.kernel.ovs_matches: [facts.host.kernel]
    underlay.time.timezone: [utc_offset_s]
  # Findings about pairs that hold in one direction: from the finding's host to its peer.
  one_way: [overlay.tunnel.delivery, overlay.tunnel.large, overlay.tunnel.destination]
  # The second round can neither refute nor explain these, so a run prints them as soon as the first round is in.
  conclusive: [underlay.link.admin_up, underlay.link.carrier, underlay.kernel.ovs_matches, underlay.kernel.ovs_loaded, underlay.resource.disk,
               underlay.access.selinux, underlay.access.apparmor, agent.config.files, agent.host_id.unique, zookeeper.process, zookeeper.disk,
               cassandra.process, cassandra.disk, cassandra.config.cluster, bgp.config]
  # From the most to the least telling; labels that are not listed come after these, by name.
  labels: [rack, switch, subnet, vlan, zone, kernel, os, version, role]
  # Labels that say where in the network a host is: a group of them can be cut off from the rest.
  places: [rack, switch, subnet, vlan, zone]
  # What fails between two groups of hosts when nothing passes from one to the other, and the values that such a failure has; what shows
  # it best comes first. Findings without a peer are what servers on both sides say of each other.
  across:
    underlay.ping.peer: {status: [fail]}
    overlay.tunnel.delivery: {status: [fail], arrived: [false]}
    nsdb.zookeeper.connect: {result: [timeout, unreachable]}
    nsdb.cassandra.connect: {result: [timeout, unreachable]}
    zookeeper.peer_ports: {}
    cassandra.ring: {}
    zookeeper.log.errors: {signature: [zookeeper_peer_unreachable]}
    cassandra.log.errors: {signature: [cassandra_seeds_unreachable, cassandra_messages_dropped]}
  # A host that no probe of `across` leaves or reaches is cut off. Whatever cut it off also explains these failures of it and towards it.
  need_network: [
    underlay.ping.peer, underlay.ping.server, underlay.neigh.peers, underlay.name.resolves, underlay.time.sources, overlay.host.alive,
    overlay.tunnel.delivery, overlay.tunnel.traffic, overlay.tunnel.errors, overlay.tunnel.dropped, nsdb.zookeeper.connect, nsdb.zookeeper.session,
    nsdb.cassandra.connect, nsdb.events.expired, zookeeper.peer_ports, zookeeper.mode, api.http, agent.metadata.nova, agent.log.errors,
  ]
  # Failures of one path between two hosts. When they are scattered, one member of a port channel or ECMP group is bad (multipath.py).
  per_path:
    underlay.ping.peer: {}
    underlay.ping.quality: {status: [fail]}
    underlay.ping.server: {status: [fail]}
    underlay.mtu.path: {}
    underlay.mtu.server: {}
    overlay.tunnel.delivery: {}
    overlay.tunnel.large: {}
    nsdb.zookeeper.connect: {result: [timeout]}
    nsdb.cassandra.connect: {result: [timeout]}
    zookeeper.peer_ports: {}
    cassandra.ring: {}
  # The name of these subjects is configured somewhere else, which is given here. When all hosts that use it fail, it is accused, not they.
  data:
    underlay.route.peers: the tunnel zone or the agents' list of servers
    underlay.neigh.peers: the tunnel zone, the agents' list of servers or the routes
    underlay.name.resolves: the agents' list of servers
    nsdb.zookeeper.connect: zookeeper_hosts in midolman.conf
    nsdb.cassandra.connect: cassandra.servers in mn-conf or midolman.conf
    agent.metadata.nova: agent.openstack.metadata.nova_metadata_url in mn-conf
  # An effect is never direct evidence of a cause. These effects are an exception: the process is seen to be missing, and starting it is the fix.
  seen_directly: [agent.process.midolman, zookeeper.process, cassandra.process, api.process, bgp.process]
  # A server that takes connections, and on which this check failed, is no server reached.
  served_by:
    nsdb.zookeeper.connect: zookeeper.mode

# Many faults do harm in the same few ways. Each way lists its effects once; `when` adds to the conditions of the cause.
mechanisms:
  # The host answers late or not at all.
  timeouts:
    - explains: [nsdb.zookeeper.connect, nsdb.cassandra.connect]
      join: centre
      when: [&unanswered {effect: result, in: [timeout, unreachable], or_missing: true}]
    - explains: [nsdb.zookeeper.session, nsdb.events.expired, zookeeper.peer_ports, zookeeper.latency, zookeeper.outstanding, cassandra.ring]
      join: same
    - explains: [agent.process.uptime]
      join: same
      when: [&session_expired {effect: last_exit_code, in: [29]}]
    - explains: [agent.process.midolman]
      join: same
      when: [{effect: session_lost, in: [true]}]
    - explains: [zookeeper.log.errors, cassandra.log.errors]
      join: pair
      when: [{effect: signature, in: [zookeeper_peer_unreachable, cassandra_messages_dropped]}]
  # Some other hosts cannot exchange packets with it.
  isolation:
    - explains: [underlay.ping.peer, underlay.neigh.peers, overlay.tunnel.delivery]
      join: centre
    - explains: [cassandra.ring]    # it alone sees the other nodes as down
      join: all
      when: [{member: cassandra.process, where: cause.host}, {effect: down_views, in: [1]}]
    - explains: [zookeeper.peer_ports]
      join: all
      when: [{member: zookeeper.process, where: cause.host}, {effect: closed_count, in: [1]}]
  packet_loss:
    - explains: [underlay.ping.quality, underlay.ping.server, overlay.tunnel.dropped, overlay.tunnel.errors]
      join: centre
    # Outages with a rhythm have a reason of their own.
    - explains: [underlay.watch.host]
      join: same
      when: [{effect: period_s, in: [0]}]
    - explains: [underlay.watch.path]
      join: centre
  uplink_loss:
    - explains: [bgp.session, bgp.session.stable]
      join: same
      when:
        - {cause: used_for, contains_any: [uplink]}
        - effect: down_reason
          in: &hold_time [the peer heard nothing from this host within the hold time, nothing came from the peer within the hold time, BFD lost the peer]
          or_missing: true
  lost_keepalives:
    - explains: [bgp.session]
      join: same
      when: [{effect: down_reason, in: *hold_time}]
    - explains: [bgp.session.stable]
      join: same
  expired_sessions:
    - explains: [nsdb.events.expired, nsdb.zookeeper.session]
      join: all
    - explains: [agent.process.uptime]
      join: all
      when: [*session_expired]
    - explains: [agent.process.midolman]
      join: all
      when: [{effect: session_lost, in: [true]}]
  no_local_answer:
    - explains: [zookeeper.ruok]
      join: same
      when: [{effect: ruok, in: [silent, timeout]}]
    - explains: [api.http]
      join: same
      when: [{effect: answers, in: [false]}]
    - explains: [cassandra.native_port]
      join: same
      when: [{effect: native_transport, in: [true], or_missing: true}]
  # Its services do not get to run.
  stall:
    - explains: [overlay.datapath.lost]
      join: same
    - explains: [agent.process.uptime]    # killed by its watchdog
      join: same
      when: [{effect: last_exit_code, in: [137], or_missing: true}]
    - explains: [zookeeper.log.errors]
      join: same
      when: [{effect: signature, in: [zookeeper_slow_disk]}]

edges:
  # What a watch saw. A single sample that falls into an outage fails other checks as well.
  underlay.watch.link:
    - explains: [underlay.link.flaps, underlay.link.carrier, underlay.link.admin_up, underlay.link.oper_up, underlay.link.errors, underlay.link.drops]
      join: same
      because: The link keeps going down.
      source: &watch a watch and a single sample see the same outages
    - explains: [underlay.watch.host, bgp.watch.session]
      join: same
      because: Nothing passes while the link is down.
      when: [{effect: alongside, contains_any: [link]}]
      source: *watch
    - explains: [underlay.watch.path]
      join: pair
      because: Nothing passes while the link is down.
      when: [{effect: alongside, contains_any: [link]}]
      source: *watch

  underlay.watch.host:
    - explains: [underlay.watch.path]
      join: pair
      because: Pings from and to the host are lost while it is off the network.
      source: *watch
    - explains: [nsdb.watch.session, bgp.watch.session, zookeeper.watch.serving]
      join: same
      because: Connections time out while the host is off the network.
      source: *watch
    - explains: [underlay.ping.quality, underlay.ping.server, underlay.mtu.path, underlay.mtu.server, overlay.tunnel.dropped, overlay.tunnel.errors]
      join: pair
      because: Packets are lost while the host is off the network.
      source: *watch
    - through: [isolation, timeouts]
      because: Packets are lost while the host is off the network.

  underlay.watch.path:
    - explains: [underlay.ping.peer, underlay.ping.quality, underlay.ping.server, underlay.mtu.path, underlay.mtu.server,
                 overlay.tunnel.delivery, nsdb.zookeeper.connect, nsdb.cassandra.connect, nsdb.watch.session]
      join: pair
      because: The path loses packets at times.
      source: *watch

  underlay.watch.process:
    - explains: [nsdb.watch.session, bgp.watch.session, underlay.process.state, agent.process.midolman, agent.process.uptime,
                 cassandra.process, cassandra.native_port, api.process, api.http]
      join: same
      because: The process does no work while it is suspended or gone.
      source: *watch

  zookeeper.watch.answers:
    - explains: [zookeeper.process, zookeeper.ruok, zookeeper.mode, zookeeper.latency, zookeeper.outstanding, zookeeper.watch.serving,
                 underlay.process.state]
      join: same
      because: The server does no work while it pauses.
      source: *watch
    - explains: [zookeeper.watch.serving, nsdb.watch.session]
      join: all
      because: Clients and other servers give up on a server that does not answer.
      when: [{effect: alongside, contains_any: [zookeeper]}]
      source: *watch

  zookeeper.watch.serving:
    - explains: [nsdb.watch.session]
      join: all
      because: A server without a quorum closes the connections of its clients.
      when: [{effect: alongside, contains_any: [quorum]}]
      source: *watch

  nsdb.watch.session:
    - explains: [nsdb.zookeeper.session, nsdb.events.expired]
      join: same
      because: The connection to ZooKeeper keeps dropping.
      source: *watch

  bgp.watch.session:
    - explains: [bgp.session, bgp.session.stable]
      join: peer
      because: The session keeps dropping.
      source: *watch

  meta.host.answered:
    - explains: [overlay.tunnel.delivery]
      join: pair
      because: The far end is down.
      source: seen in the counters of flows, which the catalogue does not have
    - explains: [underlay.ping.peer]
      join: pair
      always: true
      because: The far end is down.
    - explains: [underlay.neigh.peers]
      join: pair
      because: The far end is down and does not answer ARP.
      source: neighbour entries of the peers of a dead host go to FAILED
    - explains: [nsdb.zookeeper.connect]
      join: pair
      because: The server's host is down.
      when:
        - effect: result
          in: [timeout, unreachable]
    - explains: [nsdb.cassandra.connect]
      join: pair
      because: The server's host is down.
      source: as with ZooKeeper
      when:
        - effect: result
          in: [timeout, unreachable]
    - explains: [overlay.host.alive]
      join: pair
      because: A host that is down has no NSDB session.
    - explains: [zookeeper.quorum, zookeeper.followers, bgp.redundancy]
      join: server
      because: The group loses a member when its host goes down.
      source: a voter or gateway whose host is down is missing like one whose process is stopped
    - explains: [cassandra.ring]
      join: all
      because: The other nodes see this one as down.
      source: a node whose host is down is missing like one whose process is stopped
      when:
        - member: cassandra.process
          where: cause.host
    - explains: [zookeeper.log.errors]
      join: pair
      because: The other voters log that they cannot connect to the host that is down.
      source: a voter whose host is down is missed like one whose process is stopped
      when:
        - effect: signature
          in: [zookeeper_peer_unreachable]

  underlay.link.admin_up:
    - explains: [underlay.link.carrier, underlay.link.oper_up]
      join: same
      because: A disabled link has no carrier and is not operational.
    - explains: [underlay.addr.tunnel_ip, underlay.route.peers, underlay.route.default, underlay.neigh.peers]
      join: same
      because: The addresses and routes of a disabled link are not usable.
      source: the carrier, by which the catalogue goes, cannot be judged while the link is switched off

  underlay.link.failover:
    - explains: [underlay.link.carrier, underlay.link.oper_up, underlay.link.bond, underlay.link.drops, underlay.link.errors]
      join: same
      because: The bond does not move its traffic to the member that works.
      source: recorded on Linux 6.1
    - through: [packet_loss, isolation, timeouts, uplink_loss]
      because: The bond sends packets over a dead link.

  underlay.link.carrier:
    - explains: [underlay.link.flaps]
      join: same
      because: The link keeps going down, and is down now.
      source: one bad cable shows as both
    - explains: [underlay.link.oper_up]
      join: same
      because: Without a carrier the kernel takes the link out of service.
    - explains: [underlay.addr.tunnel_ip, underlay.route.peers, underlay.route.default, underlay.neigh.peers]
      join: same
      because: Without a carrier, the link's addresses and routes are not usable and no neighbour answers.

  underlay.link.oper_up:
    - explains: [underlay.link.drops, underlay.packets.discarded]
      join: same
      because: What the host sends on a link that is out of service is dropped.
      source: seen in the lab
    - explains: [underlay.ping.peer]
      join: pair
      always: true
      because: Nothing enters or leaves the host on this link.
      when: &tunnel
        - cause: used_for
          contains_any: [tunnel]
          or_missing: true
    - explains: [overlay.tunnel.delivery]
      join: pair
      because: Nothing enters or leaves the host on this link.
      source: seen in the counters of flows, which the catalogue does not have
      when: *tunnel
    - explains: [underlay.neigh.peers]
      join: pair
      because: The link carries no traffic, so ARP requests from peers go unanswered.
      source: the carrier explains the neighbours of its own host only
      when: &reached    # without the API nobody knows which link carries tunnels
        - cause: used_for
          contains_any: [tunnel, zookeeper, cassandra]
          or_missing: true
    - explains: [nsdb.zookeeper.session]
      join: same
      because: Nothing enters or leaves the host on this link, so the session ends.
      source: a host that is a ZooKeeper server, too, still reaches itself, so that not all of its connections fail
      when: *reached
    - explains: [cassandra.ring]
      join: all
      because: The other nodes see this one as down.
      source: a node that is cut off is missing like one whose process is stopped
      when:
        - member: cassandra.process
          where: cause.host
        - cause: used_for
          contains_any: [tunnel, zookeeper, cassandra, default_route]
          or_missing: true
    - explains: [nsdb.zookeeper.connect, nsdb.cassandra.connect]
      join: pair
      because: Nothing enters or leaves the host on this link.
      when:
        - effect: result
          in: [timeout, unreachable, unresolved]
    - explains: [zookeeper.mode, zookeeper.quorum]
      join: same
      because: The server cannot talk to the other voters.
      source: where no voter that reaches another one tried to connect, the step between the two is not judged
    - explains: [zookeeper.peer_ports]
      join: pair
      because: Nothing enters or leaves the host on this link.
      when: *reached
    - explains: [underlay.time.sources]
      join: pair
      because: The link carries no traffic, including replies from time sources.
    - explains: [bgp.uplink.plugged]
      join: pair
      because: The uplink is down, so the agent takes it out of the datapath.
      when: &uplink
        - cause: used_for
          contains_any: [uplink]
          or_missing: true
    - explains: [bgp.namespace, bgp.process, bgp.neigh, bgp.session]
      join: same
      because: The uplink is down, so its virtual port is inactive and BGP is stopped on it.
      source: where the API does not tell, nobody knows whether the port is plugged
      when: *uplink
    - explains: [zookeeper.log.errors]
      join: pair
      because: The link carries no traffic, so the voters log that they cannot reach each other.
      source: the log says what zookeeper.peer_ports finds out
      when:
        - cause: used_for
          contains_any: [tunnel, zookeeper, cassandra]
          or_missing: true
        - effect: signature
          in: [zookeeper_peer_unreachable]

  underlay.link.flaps:
    - through: &loss [packet_loss, isolation, timeouts]
      because: Packets are lost each time the link goes down.
      when: [&underlay_card {cause: used_for, contains_any: [tunnel, zookeeper, cassandra]}]
    - &bad_uplink
      through: [uplink_loss]
      because: The uplink loses BGP keepalives.
    - explains: [underlay.link.errors, underlay.link.bond]
      join: same
      because: The link keeps going down.
      from_warning: true
      source: a flapping link may be down at the moment of the sample

  underlay.link.aggregation:
    - through: *loss
      because: The host and the switch disagree on which links carry traffic, so some of it is lost.
    - explains: [underlay.ping.duplicates]
      join: centre
      because: The switch delivers packets to several members of the bond.
      from_warning: true
      source: ping counts duplicate replies

  underlay.link.bond:
    - explains: &congestion [underlay.link.drops, underlay.ping.quality, underlay.ping.server]
      join: centre
      because: The remaining members have to carry all traffic.
      from_warning: true
      source: &any_loss lost packets show in whichever probe meets them
    - through: *loss
      because: The switch may still send traffic to the dead member.
      when: [{cause: status, in: [warn]}]

  underlay.link.speed:
    - through: *loss
      because: The link is too slow for its traffic.
      # A faster card that is merely older has to show drops.
      when: [*underlay_card, &slow {any: [{cause: speed_mbps, in: [10, 100, 1000]}, {cause: half_duplex, in: [true]}]}]
    - {<<: *bad_uplink, when: [*slow]}
    - explains: [underlay.link.drops]
      join: same
      because: The link is too slow for its traffic.
      from_warning: true
    - explains: [underlay.link.errors]
      join: same
      because: Frames collide at half duplex.
      from_warning: true
      source: a duplex mismatch shows as late collisions and CRC errors
      when:
        - cause: half_duplex
          in: [true]
    - explains: [underlay.packets.discarded]
      join: same
      because: The link is too slow for its traffic, so its queue overflows.
      from_warning: true
      source: the counter shows the effect
      when: [{effect: place, in: [queue]}]

  underlay.link.qdisc:
    - through: *loss
      because: The queueing discipline drops packets.
      when: [*underlay_card]
    - *bad_uplink
    - explains: [underlay.packets.discarded]
      join: same
      because: The queueing discipline drops packets on purpose.
      from_warning: true
      source: the counter shows the effect
      when: [{effect: place, in: [queue, stack]}]
    - explains: [underlay.ping.duplicates]
      join: centre
      because: The queueing discipline can duplicate packets.
      from_warning: true
      source: ping counts duplicate replies

  underlay.neigh.static:
    - explains: [underlay.ping.peer, overlay.tunnel.delivery, nsdb.zookeeper.connect, nsdb.cassandra.connect, zookeeper.peer_ports]
      join: pair
      because: Packets are sent to the wrong hardware address.
      from_warning: true
      source: the kernel never refreshes a permanent entry
      when: [*unanswered]

  underlay.addr.mask:
    - explains: [underlay.route.peers, underlay.route.default]
      join: centre
      because: &wrong_mask With the wrong netmask, the host treats remote addresses as local, or vice versa.
      from_warning: true
      source: the netmask decides which addresses are on the link
    - through: [isolation, timeouts]
      because: *wrong_mask

  underlay.route.unusual:
    - through: [isolation, timeouts]
      because: The route discards packets or sends them the wrong way.

  underlay.route.rp_filter:
    - through: *loss
      because: The host drops packets whose return route uses a different interface.

  underlay.kernel.conntrack:
    - through: [packet_loss, isolation, timeouts, lost_keepalives, no_local_answer]
      because: The connection tracking table is full, so the host drops the packets of new connections.
    - explains: [underlay.kernel.messages]
      join: same
      because: The kernel logs that the table is full.
      source: the kernel says "table full, dropping packet"
      when:
        - effect: signatures
          contains_any: [conntrack_full]

  underlay.kernel.reassembly:
    - explains: [overlay.tunnel.large, overlay.tunnel.delivery]
      join: centre
      because: Large tunnel packets arrive in fragments, which the host fails to reassemble.
      from_warning: true
      source: tunnel packets may be fragmented

  underlay.packets.discarded:
    - explains: [overlay.tunnel.delivery, overlay.tunnel.large, overlay.tunnel.traffic, overlay.tunnel.errors, overlay.tunnel.dropped]
      join: pair
      because: Tunnel packets are among those that the host discards.
      from_warning: true
      source: tunnel packets pass the host's own IP stack and queues
      when: [{cause: place, in: [checksum, ipsec, too_large, stack, queue]}, {cause: victims, in: [vms]}]
    - through: *loss
      because: The host discards packets of all kinds.
      when: [{cause: place, in: [ipsec, stack, queue]}, {cause: victims, in: [vms]}]

  underlay.identity.unique:
    - explains: [topology.port.bound, agent.bindings.unique, vm.tap.name]
      join: same
      because: A port that is bound by host name may end up on the other host of that name.
      from_warning: true
      source: Neutron binds ports by host name
      when: [{cause: what, in: [host name]}]

  underlay.resource.memory:
    - through: &stalls [stall, timeouts, lost_keepalives, no_local_answer]
      because: A service stalls while its memory is read back from disk.
    - explains: [underlay.kernel.messages]
      join: same
      because: Tasks hang and allocations fail while memory is short.
      source: &any_stall a stalled service misses its deadlines
      when: [{effect: signatures, contains_any: [hung_task, allocation_failed]}]
    - explains: *congestion
      join: centre
      because: The kernel drops packets when it has no memory for them.
      from_warning: true
      source: *any_loss
      when: [{failed: overlay.datapath.lost, where: cause.host}]

  underlay.resource.cpu:
    - through: *stalls
      because: A service stalls while it waits for a CPU.
    - explains: *congestion
      join: centre
      because: The CPU cannot keep up with incoming packets.
      from_warning: true
      source: *any_loss

  underlay.resource.load:
    - through: *stalls
      because: A service stalls while it waits for a CPU.

  underlay.process.state:
    - explains: [nsdb.zookeeper.session, nsdb.events.expired, overlay.host.alive, overlay.datapath.lost, agent.process.uptime,
                 agent.bindings.port_active, overlay.datapath.bound_ports, bgp.session, bgp.session.stable]
      join: same
      because: &frozen A process that does not get to run answers nothing.
      source: *any_stall
      when: [{cause: program, in: [agent]}]
    - explains: [zookeeper.ruok, zookeeper.mode, zookeeper.peer_ports, nsdb.zookeeper.connect]
      join: server
      because: *frozen
      source: *any_stall
      when: [{cause: program, in: [zookeeper]}]
    - explains: [cassandra.native_port, nsdb.cassandra.connect]
      join: server
      because: *frozen
      source: *any_stall
      when: &frozen_cassandra [{cause: program, in: [cassandra]}]
    - explains: [cassandra.ring]
      join: all
      because: *frozen
      source: *any_stall
      when: *frozen_cassandra
    - explains: [api.http, nsdb.zookeeper.session]
      join: same
      because: *frozen
      source: *any_stall
      when: [{cause: program, in: [cluster, tomcat]}]
    - explains: [bgp.process, bgp.session, bgp.session.stable]
      join: same
      because: *frozen
      source: *any_stall
      when: [{cause: program, in: [bgpd]}]

  underlay.resource.iowait:
    - through: *stalls
      because: A service stalls while it waits for its disk.
    - explains: [underlay.kernel.messages]
      join: same
      because: Tasks hang while they wait for the disk.
      source: *any_stall
      when: [{effect: signatures, contains_any: [hung_task]}]

  underlay.link.errors:
    - explains: [underlay.ping.server]
      join: pair
      because: Corrupt frames are lost, in both directions of the link.
      source: seen in packets to servers, which the catalogue does not have
    - explains: [underlay.ping.quality, overlay.tunnel.dropped, overlay.tunnel.errors, zookeeper.latency]
      join: pair
      because: Corrupt frames are lost, in both directions of the link.
    - &few_counted
      explains: [underlay.ping.quality, underlay.ping.server]
      join: centre
      because: The interface counts lost packets.
      from_warning: true
      source: a counter sees only one end of the cable
      when: [{cause: status, in: [warn]}]
    - &many_counted
      through: [isolation, timeouts]
      because: The interface loses many packets.
      when: [*underlay_card, &failing {cause: status, in: [fail]}]
    - {<<: *bad_uplink, when: [*failing]}

  underlay.link.drops:
    - explains: [underlay.ping.server]
      join: pair
      because: The interface runs out of buffer space.
      source: seen in packets to servers, which the catalogue does not have
    - explains: [underlay.ping.quality, overlay.tunnel.dropped]
      join: pair
      because: The interface runs out of buffer space and drops tunnel packets too.
    - *few_counted
    - *many_counted
    - {<<: *bad_uplink, when: [*failing]}

  underlay.mtu.consistent:
    - explains: [underlay.mtu.server]
      join: pair
      because: The end with the lower MTU limits the packet size.
      source: seen in packets to servers, which the catalogue does not have
    - explains: [overlay.tunnel.large]
      join: pair
      because: Large tunnel packets do not fit the link at one end.
      source: seen in the counters of flows, which the catalogue does not have
    - explains: [underlay.mtu.headroom, underlay.mtu.path]
      join: pair
      always: true
      because: The end with the lower MTU limits the packet size.
    - explains: [overlay.tunnel.errors, overlay.tunnel.dropped]
      join: same
      because: Full-size tunnel packets from peers do not fit this link.
      source: follows from the headroom check, which cannot fail while the largest MTU of the machines is unknown

  underlay.mtu.headroom:
    - explains: [overlay.tunnel.large]
      join: pair
      because: Large tunnel packets do not fit the link at one end.
      source: seen in the counters of flows, which the catalogue does not have
    - explains: [overlay.mtu.dhcp]
      join: same
      because: The tunnel interface's MTU is too low for the MTU that VMs are given.
    - explains: [underlay.mtu.path]
      join: pair
      always: true
      because: A full-size packet and the tunnel header do not fit the link at one end.
    - explains: [overlay.tunnel.errors, overlay.tunnel.dropped]
      join: same
      because: A full-size packet and the tunnel header do not fit the host's own link.
    - explains: [underlay.packets.discarded]
      join: same
      because: Full-size tunnel packets do not fit the link.
      from_warning: true
      source: the counter shows the effect
      when: [{effect: place, in: [too_large]}]

  underlay.mtu.path:
    - explains: [underlay.mtu.server]
      join: all
      because: A low MTU on a switch or router affects server traffic as well as tunnels.
      source: seen in packets to servers, which the catalogue does not have
    - explains: [overlay.tunnel.large]
      join: all    # large fleets ping only a sample of the pairs
      because: The path MTU is too low for large packets, including tunnel packets.
      source: seen in the counters of flows, which the catalogue does not have
    - explains: [overlay.tunnel.delivery]
      join: all
      because: The large ones among the tunnel packets are lost.
      source: seen in the counters of flows
      when: [{effect: arrived, in: [true]}]

  underlay.addr.unique:
    - explains: [underlay.ping.server]
      join: pair
      because: Replies alternate between the two owners of the address.
      source: seen in packets to servers, which the catalogue does not have
    - explains: [overlay.tunnel.delivery, overlay.tunnel.destination]
      join: pair
      because: Tunnel packets alternate between the two owners of the address.
      source: seen in the counters of flows, which the catalogue does not have
    - explains: [underlay.neigh.peers, underlay.ping.peer, underlay.ping.quality, overlay.zone.address, nsdb.zookeeper.session]
      join: pair
      because: Replies alternate between the two owners of the address.
    - explains: [underlay.addr.tunnel_ip, underlay.identity.unique]
      join: same
      because: The host has another host's address instead of its own.
      source: an address that was copied is twice where it is and missing where it should be
    - explains: [nsdb.zookeeper.connect, nsdb.cassandra.connect]
      join: pair
      because: TCP replies alternate between the two owners of the address.
      source: as with the session
      when:
        - effect: result
          in: [timeout, unreachable]
    - explains: [zookeeper.log.errors]
      join: pair
      because: TCP replies alternate between the two owners of the address.
      source: as with the session
      when:
        - effect: signature
          in: [zookeeper_peer_unreachable]
    - explains: [underlay.ping.duplicates]
      join: centre
      because: Both owners of the address answer.
      from_warning: true
      source: ping counts duplicate replies

  underlay.addr.tunnel_ip:
    - explains: [overlay.tunnel.errors, overlay.tunnel.dropped]
      join: same
      because: The tunnel port cannot send from an address that the host does not have.
      source: as with a wrong address in the zone
    - explains: [overlay.tunnel.delivery, overlay.tunnel.destination]
      join: pair
      because: Tunnels lead to an unassigned address.
      source: seen in the counters of flows, which the catalogue does not have
    - explains: [underlay.neigh.peers]
      join: all
      because: Other hosts send ARP requests for an unassigned address.
      source: whose it was is not known where the API does not tell
      when:
        - match: address
    - explains: [zookeeper.mode, zookeeper.quorum]
      join: same
      because: Without its address the server cannot talk to the other voters.
      source: seen when the address was removed from a running host
    - explains: [zookeeper.peer_ports]
      join: same
      because: The other voters try to reach an unassigned address.
      source: seen when the address was removed from a running host
    - explains: [underlay.ping.peer]
      join: pair
      always: true
      because: Peers send to an unassigned address.
    - explains: [overlay.tunnel.traffic]
      join: pair
      because: Tunnels lead to an unassigned address.
    - explains: [overlay.mtu.dhcp]
      join: pair
      because: An agent that cannot find its tunnel address gives VMs an MTU that ignores the tunnel overhead.
    - explains: [underlay.neigh.peers]
      join: pair
      because: Peers send ARP requests for an unassigned address.
      source: the step before the lost ping
    - explains: [underlay.route.peers]
      join: same
      because: An interface that loses its address also loses the routes that depend on it.
      source: seen when the address was removed from a running host
    - explains: [underlay.time.sources]
      join: same
      because: Without its address the host cannot reach its time sources.
      source: seen when the address was removed from a running host
    - explains: [nsdb.zookeeper.connect, nsdb.cassandra.connect]
      join: same
      because: Without its address the host cannot reach the servers.
      source: seen when the address was removed from a running host
      when:
        - effect: result
          in: [timeout, unreachable]
    - explains: [zookeeper.log.errors]
      join: pair
      because: The other voters try to reach an unassigned address.
      source: as with zookeeper.peer_ports
      when:
        - effect: signature
          in: [zookeeper_peer_unreachable]
    - explains: [underlay.route.peers]
      join: all
      because: Other hosts have no route to an address that is wrong in the tunnel zone.
      source: when all hosts fail with one address, the address is wrong
      when: [{match: address}]

  underlay.route.default:
    - explains: [underlay.route.peers, underlay.time.sources, underlay.name.resolves]
      join: same
      because: Other subnets are only reachable through the default route.
    - through: [isolation, timeouts]
      because: Without a default route the host cannot answer other subnets.

  underlay.route.peers:
    - explains: [overlay.tunnel.errors, overlay.tunnel.dropped]
      join: same
      because: The tunnel port counts each packet that it has no route for.
      source: seen on a real agent of 2015.06
      when: [{cause: purpose, in: [tunnel]}]
    - explains: [nsdb.zookeeper.connect, nsdb.cassandra.connect]
      join: centre
      because: The route that diverts tunnels diverts connections to servers, too.
      from_warning: true
      when: [*unanswered, {cause: status, in: [warn]}, {cause: found, in: [true]}]
    - explains: [underlay.route.rp_filter]
      join: pair
      because: With a wrong route, requests and replies use different interfaces.
      from_warning: true
      source: the filter checks senders against the routing table
    - explains: [overlay.tunnel.delivery]
      join: pair
      because: The route to the far end is missing or wrong.
      from_warning: true
      source: seen in the counters of flows, which the catalogue does not have
    - explains: [underlay.ping.peer]
      join: pair
      because: The route to the far end is missing or wrong.
      from_warning: true
    - explains: [nsdb.zookeeper.connect, nsdb.cassandra.connect]
      join: pair
      because: The route to the far end is missing or wrong.
      from_warning: true
      when:
        - effect: result
          in: [timeout, unreachable]
    - explains: [zookeeper.peer_ports]
      join: pair
      because: The route between the two voters is missing or wrong.
      source: agents and servers may be on one host; a fault of one way of several only warns
      when:
        - effect: status
          in: [warn]
    - explains: [zookeeper.log.errors]
      join: pair
      because: The route between the two voters is missing or wrong.
      source: as with zookeeper.peer_ports
      when:
        - effect: signature
          in: [zookeeper_peer_unreachable]

  underlay.neigh.peers:
    - explains: [underlay.ping.peer]
      join: pair
      because: The far end's MAC address is not resolved, so nothing can be sent to it.
    - explains: [nsdb.zookeeper.connect]
      join: pair
      because: The far end's MAC address is not resolved, so nothing can be sent to it.
      when: &unsent
        - effect: result
          in: [timeout, unreachable]
    - explains: [nsdb.cassandra.connect]
      join: pair
      because: The far end's MAC address is not resolved, so nothing can be sent to it.
      source: as with ZooKeeper
      when: *unsent

  underlay.ping.peer:
    - explains: [overlay.tunnel.delivery]
      join: centre
      because: A host that loses all pings loses tunnel packets too.
      source: large fleets ping only a sample of the pairs
    - explains: [overlay.tunnel.delivery]
      join: pair
      because: No traffic gets through between the two hosts, including tunnels.
      source: seen in the counters of flows, which the catalogue does not have
    - explains: [zookeeper.peer_ports]
      join: pair
      because: Neither ICMP nor TCP passes between the two.
    - explains: [underlay.mtu.path]
      join: pair
      because: Even small packets are lost.
    - explains: [nsdb.zookeeper.connect, nsdb.cassandra.connect]
      join: pair
      because: Neither ICMP nor TCP passes between the two.
      when:
        - effect: result
          in: [timeout, unreachable]
    - explains: [nsdb.zookeeper.connect, nsdb.cassandra.connect]
      join: centre
      because: A host that cannot ping most of its peers cannot reach the servers either.
      when: [*failing, *unanswered, {failed: underlay.ping.peer, where: effect.host}]

  underlay.ping.quality:
    - explains: [underlay.kernel.reassembly]
      join: pair
      because: A packet cannot be reassembled when one of its fragments is lost.
      source: *any_loss
    - explains: [underlay.ping.server]
      join: pair
      because: A host that loses packets to tunnel peers also loses packets to servers.
      source: seen in packets to servers, which the catalogue does not have
    - explains: [underlay.ping.peer, underlay.mtu.path]
      join: pair
      because: A lossy path also loses probes.
      source: what a check of few packets says of a way that loses some of them
      when:
        - effect: status
          in: [warn]
    - explains: [overlay.tunnel.dropped, zookeeper.latency]
      join: pair
      because: Packet loss also affects tunnels, and retransmissions cause delays.
    - explains: [nsdb.events.expired]
      join: pair
      because: Packet loss also affects session heartbeats.
    - explains: [nsdb.zookeeper.session, underlay.ping.server]
      join: centre
      because: The host also loses packets to servers, including session heartbeats.
      source: *any_loss
    - explains: [overlay.tunnel.delivery]
      join: centre
      because: A lossy path also loses tunnel packets.
      source: seen in the counters of flows
      when: [{effect: arrived, in: [true]}]

  underlay.ping.server:
    - explains: [nsdb.zookeeper.connect, nsdb.cassandra.connect]
      join: pair
      because: Packet loss also affects new connections.
      source: seen in packets to servers, which the catalogue does not have
      when:
        - effect: result
          in: [timeout, unreachable]
    - explains: [zookeeper.peer_ports, nsdb.events.expired, zookeeper.latency]
      join: pair
      because: Lost packets must be retransmitted, which causes delays.
      source: seen in packets to servers, which the catalogue does not have
    - explains: [zookeeper.log.errors]
      join: pair
      because: The voters log connection errors when packets between them are lost.
      source: seen in packets to servers, which the catalogue does not have
      when:
        - effect: signature
          in: [zookeeper_peer_unreachable]
    - explains: [cassandra.ring, zookeeper.outstanding]
      join: centre
      because: Packets between the servers are lost, too.
      source: *any_loss
    - explains: [nsdb.zookeeper.session]
      join: pair
      because: Packet loss also affects session heartbeats.
      source: *any_loss
      when: [{member: zookeeper.process, where: cause.peer}]

  underlay.firewall.ports:
    - explains: [overlay.tunnel.delivery]
      join: pair
      because: A firewall rule blocks tunnels.
      source: seen in the counters of flows, which the catalogue does not have
      when:
        - cause: protocol
          in: [udp, gre, all]
    - explains: [nsdb.zookeeper.connect, nsdb.cassandra.connect]
      join: pair
      because: A firewall rule blocks this port.
      when:
        - match: port
        - effect: result
          in: [refused, timeout, unreachable]
        - cause: protocol
          in: [tcp, all]
    - explains: [cassandra.ring]
      join: all
      because: A firewall rule blocks the gossip port.
      when:
        - cause: port
          in: [7000, 7001]
    - explains: [api.http]
      join: pair
      because: A firewall rule blocks the API port.
      when:
        - cause: port
          in: [8080, 8181]
    - explains: [underlay.ping.peer]
      join: pair
      because: A firewall rule blocks ICMP.
      when:
        - cause: protocol
          in: [icmp, all]
    - explains: [overlay.tunnel.traffic]
      join: pair
      because: A firewall rule blocks tunnels.
      when:
        - cause: protocol
          in: [udp, gre, all]
    - explains: [overlay.tunnel.dropped, overlay.tunnel.errors]
      join: same
      because: A firewall rule blocks outgoing tunnel packets.
      source: the kernel counts at the tunnel port what its own packet filter does not let out
      when:
        - cause: protocol
          in: [udp, gre, all]
    - explains: [underlay.time.sources]
      join: pair
      because: A firewall rule blocks NTP.
      when:
        - cause: port
          in: [123]
    - explains: [zookeeper.mode, zookeeper.quorum]
      join: same
      because: A firewall rule blocks the election and replication ports.
      source: where no voter that reaches another one tried to connect, the step between the two is not judged
      when:
        - cause: port
          in: [2888, 3888]
    - explains: [zookeeper.peer_ports]
      join: pair
      because: A firewall rule blocks the election port.
      when:
        - cause: port
          in: [3888]
    - explains: [zookeeper.log.errors]
      join: pair
      because: A firewall rule blocks the election and replication ports.
      source: the log says what zookeeper.peer_ports finds out
      when:
        - cause: port
          in: [2888, 3888]
        - effect: signature
          in: [zookeeper_peer_unreachable]
    - explains: [cassandra.log.errors]
      join: all
      because: A firewall rule blocks the gossip port.
      source: as with cassandra.ring
      when:
        - cause: port
          in: [7000, 7001]
        - effect: signature
          in: [cassandra_seeds_unreachable, cassandra_messages_dropped]

  underlay.ipsec.policy:
    - through: [isolation, timeouts]
      because: The kernel discards packets that do not meet its IPsec policy.
    - explains: [overlay.tunnel.errors, overlay.tunnel.dropped, overlay.tunnel.traffic]
      join: same
      because: The kernel does not send tunnel packets that do not meet its IPsec policy.
      from_warning: true
      source: tunnel packets pass the host's own IP stack
    - explains: [underlay.packets.discarded]
      join: same
      because: The kernel counts the packets that do not meet its IPsec policy.
      from_warning: true
      source: the counter shows the effect
      when: [{effect: place, in: [ipsec]}]

  underlay.access.selinux:
    - explains: [bgp.process, bgp.namespace]
      join: same
      because: A routing daemon was denied access that it needs.
      # That the log of a host may not be read says nothing of what runs there.
      when:
        - &log_read
          cause: log_read
          in: [true]
        - cause: programs
          contains_any: [bgp]
    - explains: [vm.tap.up, vm.tap.datapath]
      join: same
      because: A VM was denied access to its interface.
      when:
        - *log_read
        - cause: programs
          contains_any: [vm]
    - explains: [agent.process.midolman]
      join: same
      because: The agent was denied access that it needs.
      when:
        - *log_read
        - cause: programs
          contains_any: [agent]
    - explains: [zookeeper.process]
      join: same
      because: ZooKeeper was denied access that it needs.
      when:
        - *log_read
        - cause: programs
          contains_any: [zookeeper]
    - explains: [cassandra.process]
      join: same
      because: Cassandra was denied access that it needs.
      when:
        - *log_read
        - cause: programs
          contains_any: [cassandra]
    - explains: [agent.log.files]
      join: same
      because: The agent was denied access that it needs.
      when:
        - cause: programs
          contains_any: [agent]

  underlay.access.apparmor:
    - explains: [bgp.process]
      join: same
      because: A routing daemon was denied access that it needs.
      when:
        - *log_read
        - cause: programs
          contains_any: [bgp]
    - explains: [vm.tap.up]
      join: same
      because: A VM was denied access to its interface.
      when:
        - *log_read
        - cause: programs
          contains_any: [vm]
    - explains: [agent.process.midolman]
      join: same
      because: The agent was denied access that it needs.
      when:
        - *log_read
        - cause: programs
          contains_any: [agent]
    - explains: [zookeeper.process]
      join: same
      because: ZooKeeper was denied access that it needs.
      when:
        - *log_read
        - cause: programs
          contains_any: [zookeeper]
    - explains: [cassandra.process]
      join: same
      because: Cassandra was denied access that it needs.
      when:
        - *log_read
        - cause: programs
          contains_any: [cassandra]

  underlay.kernel.ovs_matches:
    - explains: [underlay.kernel.ovs_loaded]
      join: same
      because: A module that was built for another kernel cannot be loaded.

  underlay.kernel.ovs_loaded:
    - explains: [overlay.datapath.exists, agent.process.uptime, agent.process.midolman]
      join: same
      because: Without the module there is no datapath, and the agent exits when it cannot open one.

  underlay.port.conflict:
    - explains: [overlay.datapath.base_ports, agent.process.uptime, agent.process.midolman, agent.log.errors]
      join: same
      source: the agent logs the failure, and may exit
      because: The kernel cannot open the UDP port, so the agent cannot create its tunnel port.
    - explains: [overlay.tunnel.delivery]
      join: centre
      because: The other program receives the tunnel packets.
      source: one socket owns a UDP port

  underlay.conflict.ovs_vswitchd:
    - explains: [overlay.datapath.bound_ports, vm.tap.datapath]
      join: same
      because: An interface that is attached to another bridge cannot join the datapath.
      when:
        - match: interface
    - explains: [agent.bindings.port_active]
      join: port
      because: An interface that is attached to another bridge cannot join the datapath.
      source: as with the datapath's ports

  underlay.conflict.datapath:
    - explains: [overlay.datapath.exists, underlay.conflict.ovs_vswitchd]
      join: same
      because: Open vSwitch deletes the kernel datapaths that it does not know.
      source: recorded with Open vSwitch 3.1 on Linux 6.1

  underlay.kernel.messages:
    - explains: [agent.process.uptime]
      join: same
      because: The agent was killed for lack of memory, and its watchdog restarted it.
      when: &agent_killed
        - *log_read
        - cause: programs
          contains_any: [agent]
    - explains: [agent.process.midolman]
      join: same
      because: The agent was killed for lack of memory.
      source: where no watchdog starts it again
      when: *agent_killed
    - explains: [zookeeper.process]
      join: same
      because: ZooKeeper was killed for lack of memory.
      when:
        - *log_read
        - cause: programs
          contains_any: [zookeeper]
    - explains: [cassandra.process]
      join: same
      because: Cassandra was killed for lack of memory.
      when:
        - *log_read
        - cause: programs
          contains_any: [cassandra]
    - explains: [bgp.process]
      join: same
      because: A routing daemon was killed for lack of memory.
      when:
        - *log_read
        - cause: programs
          contains_any: [bgp]
    - explains: [api.process]
      join: same
      because: The API server was killed for lack of memory.
      source: as with the other servers
      when:
        - *log_read
        - cause: programs
          contains_any: [api]
    - explains: [vm.tap.up]
      join: same
      because: A virtual machine was killed for lack of memory.
      source: nobody is attached to the tap of a machine that was killed
      when:
        - *log_read
        - cause: programs
          contains_any: [vm]
    - through: *loss
      because: The kernel is out of resources, or a CPU or NIC is stuck, so the host drops packets.
      when:
        - *log_read
        - cause: signatures
          contains_any: [conntrack_full, neighbour_table_full, netdev_watchdog, allocation_failed, soft_lockup, card_failed]
    - through: *stalls
      because: A service stalls while the kernel or a disk is stuck.
      when: [{cause: signatures, contains_any: [soft_lockup, hung_task, disk_error]}]
    - explains: [underlay.link.carrier, underlay.link.flaps, underlay.link.bond, underlay.link.errors, underlay.link.drops]
      join: same
      because: The driver stops or resets a card that fails.
      from_warning: true
      source: a reset takes the link down
      when: [{cause: signatures, contains_any: [card_failed, netdev_watchdog]}]
    - explains: [nsdb.zookeeper.connect, nsdb.cassandra.connect]
      join: server
      because: A server drops new connections while its listen queue is full.
      from_warning: true
      source: the kernel says "Possible SYN flooding"
      when:
        - {cause: signatures, contains_any: [syn_flood]}
        - {effect: result, in: [timeout]}
    - explains: [underlay.link.carrier, underlay.link.bond, underlay.addr.tunnel_ip]
      join: same
      because: A port whose transceiver is rejected has no link, or does not appear at all.
      from_warning: true
      source: ixgbe and i40e accept only the modules that they know
      when: [{cause: signatures, contains_any: [transceiver_rejected]}]
    - explains: [bgp.process]
      join: same
      because: The routing daemon crashed.
      from_warning: true
      when: [{cause: signatures, contains_any: [bgp_crashed]}]
    - explains: [agent.process.midolman, agent.process.uptime]
      join: same
      because: The agent crashed.
      from_warning: true
      source: as with bgpd
      when: [{cause: signatures, contains_any: [agent_crashed]}]
    - explains: [zookeeper.process, zookeeper.mode, cassandra.process, api.process, agent.process.midolman, agent.process.uptime,
                 zookeeper.ruok, zookeeper.log.errors, cassandra.native_port, cassandra.log.errors, agent.log.files, bgp.process]
      join: same
      because: A service stops when it can no longer write to its disk.
      from_warning: true
      source: a file system that the kernel makes read-only is as good as a full one
      when:
        - *log_read
        - cause: signatures
          contains_any: [read_only_file_system, disk_error, file_table_full]

  underlay.name.resolves:
    - explains: [nsdb.zookeeper.connect]
      join: same
      because: The server's name does not resolve on this host.
      when:
        - effect: result
          in: [unresolved]

  underlay.time.sources:
    - explains: [underlay.time.synced]
      join: same
      because: The clock cannot synchronise without a source.
      when:
        - cause: status
          in: [fail]

  underlay.time.synced:
    - explains: [underlay.time.offset, underlay.time.fleet]
      join: same
      because: An unsynchronised clock drifts.
      source: without a source there is no offset to check

  underlay.time.offset:
    - explains: [underlay.time.fleet]
      join: same
      because: A clock that is off its source also differs from the rest of the fleet.

  underlay.time.fleet:
    - explains: [cassandra.ring]
      join: same
      because: Nodes whose clocks disagree discard each other's updates as stale.
    - explains: [api.auth]
      join: same
      because: A server whose clock is off treats valid tokens as expired.
      when:
        - effect: login.blamed
          in: [token, other]
    - explains: [meta.evidence.age]
      join: same
      because: A clock that was stepped during the run distorts the host's timestamps.

  agent.log.level:
    - explains: [underlay.resource.disk]
      join: same
      because: Debug logging fills the disk.
      from_warning: true
      when:
        - cause: status
          in: [warn]
        - effect: used_for
          contains_any: [log]
    - explains: [overlay.datapath.lost]
      join: same
      because: An agent that logs every packet cannot keep up.
      from_warning: true
      source: *any_stall
      when: [{cause: status, in: [warn]}]

  underlay.resource.disk:
    - explains: [zookeeper.disk, zookeeper.process, zookeeper.mode]
      join: same
      because: ZooKeeper stops when it cannot write its transaction log.
      when:
        - cause: used_for
          contains_any: [zookeeper, log]
          or_missing: true
    - explains: [zookeeper.quorum, zookeeper.ruok]
      join: same
      because: A voter that cannot write its transaction log stops serving.
      source: a voter that is running but not serving counts as down
      when:
        - cause: used_for
          contains_any: [zookeeper, log]
          or_missing: true
        - failed: zookeeper.mode
          where: cause.host
    - explains: [cassandra.disk, cassandra.process]
      join: same
      because: Cassandra stops when it cannot write its commit log.
      when:
        - cause: used_for
          contains_any: [cassandra, log]
          or_missing: true
    - explains: [agent.process.uptime, agent.process.midolman, bgp.process]
      join: same
      because: The agent cannot write its logs and state.
      source: without a watchdog it stays down
      when:
        - cause: used_for
          contains_any: [agent, log, system]
          or_missing: true
    - explains: [api.process]
      join: same
      because: The API server cannot write its logs and state.
      when:
        - cause: used_for
          contains_any: [log, system]
          or_missing: true
    - explains: [zookeeper.log.errors]
      join: same
      because: ZooKeeper logs write errors and exits.
      source: zookeeper.disk judges the same file system with other limits
      when:
        - cause: used_for
          contains_any: [zookeeper, log]
          or_missing: true
        - effect: signature
          in: [disk_full, zookeeper_shutdown, zookeeper_slow_disk, zookeeper_corrupt_data]
    - explains: [cassandra.log.errors, cassandra.native_port]
      join: same
      because: Cassandra logs write errors and stops serving.
      source: cassandra.disk judges the same file system with other limits
      when:
        - cause: used_for
          contains_any: [cassandra, log]
          or_missing: true
    - explains: [agent.log.files]
      join: same
      because: The agent cannot write its log.
      when:
        - cause: used_for
          contains_any: [agent, log, system]
          or_missing: true

  overlay.zone.exists:
    - explains: [overlay.zone.member, overlay.zone.shared, overlay.tunnel.traffic]
      join: all
      because: There is no zone to be a member of.

  overlay.zone.member:
    - explains: [agent.log.errors]
      join: all
      because: Agents log each packet that they cannot tunnel to a host outside their zone.
      source: seen on a real agent
      when: [{effect: signature, in: [tunnel_peer_unknown, interface_mtu_unknown]}]
    - explains: [overlay.tunnel.delivery]
      join: pair
      because: No tunnels lead to a host without a zone.
      source: seen in the counters of flows, which the catalogue does not have
    - explains: [overlay.zone.shared, overlay.tunnel.traffic]
      join: pair
      because: No tunnels lead to a host without a zone.

  overlay.zone.shared:
    - explains: [overlay.tunnel.traffic]
      join: pair
      because: No tunnels lead from one zone to another.

  overlay.datapath.base_ports:
    - explains: [overlay.tunnel.delivery]
      join: pair
      because: Without the port there are no tunnels.
      source: seen in the counters of flows, which the catalogue does not have
    - explains: [overlay.tunnel.traffic]
      join: pair
      because: Without the port there are no tunnels.

  overlay.tunnel.delivery:
    - explains: [overlay.tunnel.traffic]
      join: pair
      because: Tunnel packets are lost in transit.
      source: seen in the counters of flows, which the catalogue does not have

  overlay.tunnel.large:
    - explains: [overlay.tunnel.delivery]
      join: pair
      because: The large ones among the tunnel packets are lost.
      source: seen in the counters of flows
      when: [{effect: arrived, in: [true]}]

  overlay.tunnel.dropped:
    - explains: [overlay.tunnel.delivery]
      join: pair
      because: The tunnel port drops some of the packets.
      source: seen in the counters of flows
      when: [{effect: arrived, in: [true]}]

  overlay.tunnel.udp_port:
    - explains: [underlay.firewall.ports]
      join: same
      because: The firewall only allows the port that the other agents use.
      source: a rule that was right until the port was changed
      when:
        - effect: service
          in: [tunnel]
    - explains: [overlay.tunnel.delivery]
      join: pair
      because: Agents that use different UDP ports cannot exchange tunnel traffic.
      source: seen in the counters of flows, which the catalogue does not have
    - explains: [overlay.tunnel.traffic]
      join: pair
      because: Agents that use different UDP ports cannot exchange tunnel traffic.

  overlay.zone.address:
    - explains: [overlay.tunnel.errors, overlay.tunnel.dropped]
      join: all
      because: Tunnel ports count the packets that they cannot send from or to a wrong address.
      source: seen on a real agent of 2015.06
    - explains: [overlay.tunnel.delivery, overlay.tunnel.destination]
      join: pair
      because: Tunnels lead to the wrong address.
      source: seen in the counters of flows, which the catalogue does not have
    - explains: [underlay.addr.tunnel_ip]
      join: pair
      because: NSDB lists the wrong address, so the host is right not to have it.
    - explains: [underlay.route.peers, underlay.neigh.peers]
      join: all
      because: Other hosts have no route to an address that is wrong in the tunnel zone.
      from_warning: true
      source: when all hosts fail with one address, the address is wrong
      when: [{match: address}]

  overlay.datapath.upcalls:
    - explains: [overlay.datapath.lost]
      join: same
      because: No program receives per-CPU upcalls, so the kernel counts every one as lost.
      source: measured in tests/kernel
    - explains: [overlay.tunnel.delivery]
      join: pair
      because: The receiving agent never sees new tunnel packets, so it installs no flows for them.
      source: as with a stopped agent
    - through: [lost_keepalives]
      because: BGP packets without a flow never reach the agent.
    - explains: [bgp.neigh]
      join: same
      because: ARP between the BGP daemon and its peer passes through the agent.
      source: seen on a real gateway

  overlay.datapath.flows:
    - explains: [overlay.datapath.lost]
      join: same
      because: Flows are evicted to make room, so their packets go to the agent again.

  overlay.datapath.exists:
    - explains: [overlay.tunnel.delivery]
      join: pair
      because: Without a datapath the host receives no tunnel packets.
      source: seen in the counters of flows, which the catalogue does not have
    - explains: [overlay.datapath.base_ports, overlay.datapath.bound_ports, overlay.tunnel.traffic, vm.tap.datapath]
      join: same
      because: Without the datapath there are no datapath ports.
    - explains: [agent.metadata.proxy]
      join: same
      because: The interface metadata is a port of the datapath.
      source: the agent creates it as an internal port

  overlay.datapath.bound_ports:
    - explains: [overlay.flow.output_port]
      join: same
      because: Flows still lead to the port that left the datapath.
    - explains: [vm.tap.datapath, agent.bindings.port_active, bgp.uplink.plugged]
      join: port
      because: The agent did not add the interface to the datapath.

  agent.config.files:
    - explains: [agent.process.midolman, agent.process.uptime]
      join: same
      because: The agent exits at startup when its configuration is missing.
      when:
        - cause: status
          in: [fail]

  agent.version.fleet:
    - explains: [agent.log.errors]
      join: same
      because: Agents from different releases are not compatible.

  agent.bindings.agree:
    - explains: [agent.bindings.port_active]
      join: port
      because: The agent only activates ports that are in its host's binding list.
      source: MidoNet 2015.06 with a port that was bound elsewhere without unbinding it
      when:
        - cause: status
          in: [fail]

  agent.bindings.unique:
    - explains: [overlay.tunnel.destination]
      join: pair
      because: Packets for the port go to the other host to which it is bound.
      source: seen in the counters of flows, which the catalogue does not have
    - explains: [agent.bindings.port_active, topology.port.bound]
      join: port
      because: A port can only be active on one of the two hosts.
    - explains: [vm.tap.name, vm.tap.datapath, overlay.datapath.bound_ports]
      join: port
      because: The interface is on the other host to which the port is bound.
      source: on the host of the wrong binding there is nothing to plug
      when:
        - cause: status
          in: [fail]

  agent.metadata.nova:
    - explains: [agent.log.errors]
      join: same
      because: The agent logs each metadata request that it cannot forward.
      source: the proxy logs the exception of its HTTP client

  agent.config.zk_hosts:
    - explains: [nsdb.zookeeper.connect, nsdb.zookeeper.session, overlay.host.alive, agent.process.uptime, zookeeper.clients_present]
      join: same
      because: The agent is configured for another NSDB.
    - explains: [underlay.neigh.peers, underlay.route.peers]
      join: same
      because: The host only tries this address because of the wrong list.
      source: seen on a real agent of 2015.06
      when: [{effect: purpose, in: [zookeeper]}]
    - explains: [api.same_cloud]
      join: all
      because: The agents are configured for another NSDB than the API.
      source: as with overlay.host.alive
      when: [{cause: share, at_least: 1}]

  agent.jvm.memory:
    - explains: [agent.process.uptime, agent.process.midolman, agent.log.errors, nsdb.zookeeper.session, nsdb.events.expired, overlay.datapath.lost]
      join: same
      because: An agent that runs out of memory stalls and then exits.
      from_warning: true
      source: *any_stall
    - through: [lost_keepalives]
      because: BGP packets pass through the stalled agent.

  agent.host_id.unique:
    - explains: [underlay.identity.unique]
      join: same
      because: A clone shares its identities with the original.
      source: both are part of the image
    - explains: [overlay.tunnel.destination, overlay.tunnel.delivery]
      join: pair
      because: Tunnel packets for one host go to the other host with the same ID.
      source: seen in the counters of flows, which the catalogue does not have
    - explains: [agent.process.uptime, overlay.host.alive]
      join: same
      because: Two agents compete for one host ID, and the loser exits.
    - explains: [agent.bindings.unique]
      join: same
      because: Two agents with the same host ID claim each other's ports.
    - explains: [nsdb.zookeeper.session]
      join: same
      because: The agent that lost the host ID has no session.
      source: as with overlay.host.alive

  agent.process.midolman:
    - explains: [agent.log.errors]
      join: same
      because: The agent logged this before it ended.
      source: as with the servers
    - explains: [overlay.flow.output_port]
      join: same
      because: Only the agent removes the flows of a port that is gone.
      source: the agent invalidates flows by datapath port
    - explains: [overlay.tunnel.delivery]
      join: pair
      because: Without an agent no flows are installed, so new tunnel packets are dropped.
      source: seen in the counters of flows, which the catalogue does not have
    - explains: [overlay.host.alive, nsdb.zookeeper.session, zookeeper.clients_present]
      join: same
      because: A stopped agent has no NSDB session.
    - explains: [overlay.datapath.exists, overlay.datapath.lost, overlay.tunnel.traffic, vm.tap.datapath]
      join: same
      because: A stopped agent cannot create the datapath, add ports or answer upcalls.
    - explains: [bgp.process, bgp.namespace, bgp.session, bgp.uplink.plugged]
      join: same
      because: The agent activates the uplink and starts the BGP daemons.
    - explains: [agent.bindings.port_active]
      join: same
      because: Ports are inactive without an agent.
    - explains: [agent.log.files]
      join: same
      because: A stopped agent writes no log.

  agent.process.started:
    - explains: [overlay.datapath.exists, overlay.datapath.base_ports, overlay.datapath.bound_ports, vm.tap.datapath, agent.bindings.port_active,
                 overlay.host.alive, bgp.process, bgp.namespace, bgp.session, bgp.uplink.plugged, agent.metadata.proxy]
      join: same
      because: The agent makes the datapath only after ZooKeeper has answered, and adds its ports and BGP after that.
      source: seen on a real agent of 2015.06
    - explains: [overlay.tunnel.delivery]
      join: pair
      because: An agent that is still starting handles no tunnel packets.
      source: as with a stopped agent

  agent.process.uptime:
    - explains: [overlay.host.alive, bgp.session, bgp.session.stable, overlay.datapath.exists, agent.bindings.port_active]
      join: same
      because: An agent in a restart loop takes these down each time.
    - explains: [agent.process.started]
      join: same
      because: An agent in a restart loop is often caught starting.
      source: seen on a real agent of 2015.06
    - explains: [bgp.process, bgp.namespace, bgp.uplink.plugged]
      join: same
      because: The BGP daemons are killed whenever the agent starts.
      source: the agent starts its BGP daemons anew when it starts
    - explains: [nsdb.events.expired]
      join: same
      because: An agent in a restart loop loses its session each time.
      source: a session ends with the agent that holds it
    - explains: [overlay.datapath.lost, agent.log.errors]
      join: same
      because: The agent logs why it exits, and handles no packets until it is back.
      source: as with a stopped agent
      when: [*failing]
    - explains: [agent.metadata.proxy]
      join: same
      because: The metadata proxy is part of the agent.
      source: it starts late in the agent's startup

  nsdb.zookeeper.connect:
    - explains: [nsdb.zookeeper.session, overlay.host.alive, agent.process.uptime, agent.process.midolman]
      join: same
      from_warning: true    # where a server that does not serve still takes connections
      because: The host cannot reach any ZooKeeper server, so its session expires and the agent shuts down.
      when:
        - unanimous: cause.host
    - explains: [api.http]
      join: same
      because: The API stores everything in ZooKeeper, which its host cannot reach.
      from_warning: true
      source: seen of an API server in a rack that was cut off
      when:
        - unanimous: cause.host
        - any: &without_database
            - effect: http_status
              at_least: 500
              or_missing: true
            - effect: reads_database
              in: [false]
    - explains: [nsdb.events.expired]
      join: same
      because: The host loses its session when it cannot reach any ZooKeeper server.
      when:
        - unanimous: cause.host
    - explains: [api.log.errors]
      join: same
      because: The API server loses its session when it cannot reach any ZooKeeper server.
      source: as with api.http
      when:
        - unanimous: cause.host
        - &of_the_session
          effect: signature
          in: [zookeeper_session_expired, zookeeper_exit, cluster_start_failed, tunnel_key_failed]

  nsdb.zookeeper.session:
    - explains: [agent.process.started]
      join: same
      because: The agent does not finish starting before it has a session.
      source: seen on a real agent of 2015.06
    - explains: [agent.log.errors]
      join: same
      because: Without a session, every read and write of the agent fails.
      source: seen on a real agent
    - explains: [overlay.datapath.lost]
      join: same
      because: An agent that waits for NSDB handles no packets.
      source: seen on a real agent while ZooKeeper had no quorum
    - explains: [agent.bindings.port_active]
      join: same
      because: A port is only active while its agent has a session.
    - explains: [zookeeper.clients_present]
      join: same
      because: An agent without a session is not in any server's client list.
    - explains: [overlay.host.alive, agent.process.uptime]
      join: same
      because: Without a session the host counts as dead, and the agent shuts down after its grace period.
    - explains: [bgp.session, bgp.session.stable]
      join: same
      because: The agent takes BGP down a few seconds after losing ZooKeeper.
    - explains: [bgp.process]
      join: same
      because: The agent stops its BGP daemons a few seconds after losing ZooKeeper.
      source: agent.router.bgp_zookeeper_holdtime
    - explains: [bgp.namespace]
      join: same
      because: The agent removes the BGP namespaces along with the daemons.
      source: agent.router.bgp_zookeeper_holdtime
    - explains: [nsdb.events.expired]
      join: same
      because: The event log records the lost session.
    - explains: [api.log.errors]
      join: same
      because: The API server logs the lost session.
      source: the log tells of the session that is lost
      when: [*of_the_session]
    - explains: [agent.metadata.proxy]
      join: same
      because: The agent starts its metadata proxy only after it has connected to ZooKeeper.
      source: it starts late in the agent's startup

  nsdb.cassandra.connect:
    - explains: [agent.log.errors]
      join: same
      because: The agent logs each failed attempt to reach Cassandra; traffic is not affected.

  overlay.host.alive:
    - explains: [overlay.zone.member]
      join: same
      because: Only a host that is registered in NSDB can be in a tunnel zone.
      source: seen when the file with the host's identity was replaced
      when:
        - cause: registered
          in: [false]

  zookeeper.config.files:
    - explains: [zookeeper.process]
      join: same
      because: The server does not start without its configuration.

  zookeeper.peer_ports:
    - explains: [zookeeper.mode, zookeeper.followers]
      join: server
      because: The server is running, but election traffic does not reach it.
    - explains: [zookeeper.quorum]
      join: server
      because: A voter that cannot take part in elections stops serving.
      when:
        - failed: zookeeper.mode
          where: cause.host
    - explains: [zookeeper.log.errors]
      join: server
      because: The other voters log that they cannot connect to it.
      when:
        - effect: signature
          in: [zookeeper_peer_unreachable]

  zookeeper.config.ensemble:
    - explains: [zookeeper.peer_ports]
      join: same
      because: A server with the wrong server list does not listen where the others expect it.
      source: a server that runs alone has no port for elections
    - explains: [zookeeper.mode, zookeeper.quorum, zookeeper.process, zookeeper.followers]
      join: same
      because: A server with the wrong myid or server list cannot join the ensemble.
    - explains: [zookeeper.log.errors]
      join: pair
      because: With the wrong myid or server list, the server and its peers cannot find each other.
      source: as with zookeeper.peer_ports
      when:
        - effect: signature
          in: [zookeeper_peer_unreachable]
    - explains: [underlay.identity.unique]
      join: same
      because: The server has a duplicate myid.
      source: both checks compare it
      when: [{effect: what, in: [ZooKeeper myid]}]

  zookeeper.config.timeout:
    - through: [expired_sessions]
      because: With such a short timeout, any pause in the agent expires its session.

  zookeeper.open_files:
    - through: [timeouts, expired_sessions]
      because: A server without a free file descriptor accepts no connections.

  zookeeper.connections:
    - explains: [nsdb.zookeeper.session]
      join: pair
      because: The server accepts no more connections from this client's address.
    - explains: [agent.process.uptime, overlay.host.alive, nsdb.events.expired, agent.bindings.port_active]
      join: pair
      because: The agent gets no session while other connections from its host use up the limit.
      source: those connections make the host look connected
      when: [*failing, {effect: last_exit_code, in: [29], or_missing: true}]

  zookeeper.disk:
    - explains: [zookeeper.process, zookeeper.mode, zookeeper.latency]
      join: same
      because: ZooKeeper writes each change to disk before replying, and stops when it cannot.
    - explains: [zookeeper.ruok]
      join: same
      because: A server that cannot write accepts connections but does not reply.
      source: seen on ZooKeeper 3.8.0 with a full data directory
    - explains: [zookeeper.quorum]
      join: same
      because: A voter that cannot write its transaction log stops serving.
      source: a voter that is running but not serving counts as down
      when:
        - failed: zookeeper.mode
          where: cause.host
    - explains: [zookeeper.log.errors]
      join: same
      because: ZooKeeper logs write errors and exits.
      when:
        - effect: signature
          in: [disk_full, zookeeper_shutdown, zookeeper_slow_disk, zookeeper_corrupt_data]

  zookeeper.process:
    - explains: [zookeeper.ruok, zookeeper.mode, zookeeper.peer_ports]
      join: server
      because: The server is not running.
    - explains: [zookeeper.followers]
      join: server
      because: A stopped voter does not follow the leader.
    - explains: [nsdb.zookeeper.connect]
      join: server
      because: The server is not running, so its port refuses connections.
      when:
        - effect: result
          in: [refused]
    - explains: [zookeeper.quorum]
      join: server
      because: A stopped voter does not count towards the quorum.
    - explains: [zookeeper.log.errors]
      join: server
      because: The other voters log that they cannot connect to the stopped server.
      source: between the two the catalogue has the check of the ports
      when:
        - effect: signature
          in: [zookeeper_peer_unreachable]
    - explains: [zookeeper.log.errors]
      join: same
      because: The server logged this before it exited.
      source: the log tells of the end that the process list shows

  zookeeper.ruok:
    - explains: [zookeeper.mode]
      join: same
      because: An unresponsive server does not report its mode either.
      source: both are words said to the same port
    - explains: [zookeeper.quorum]
      join: same
      because: An unresponsive voter is not serving.
      source: seen on ZooKeeper 3.4.8 whose process was stopped by a signal
      when:
        - failed: zookeeper.mode
          where: cause.host
    - explains: [nsdb.zookeeper.connect]
      join: server
      because: The listen queue of a hung server fills up.
      source: *any_stall
      when: [{effect: result, in: [timeout]}]

  zookeeper.followers:
    - explains: [zookeeper.latency]
      join: server
      because: The leader waits for a majority on each write, so lagging followers slow it down.
      when:
        - effect: status
          in: [warn]

  zookeeper.mode:
    - explains: [zookeeper.followers]
      join: server
      because: A voter that is not serving does not follow the leader.
    - explains: [agent.process.midolman]
      join: same
      because: The agent shuts down if it can only reach the local server and that server is not serving.
      source: small clouds have agents and ZooKeeper on the same hosts
      when:
        - effect: session_lost
          in: [true]

  zookeeper.separate:
    - explains: [zookeeper.mode, zookeeper.clients_present, overlay.host.alive]
      join: all
      because: Standalone servers have separate databases and cannot see each other's clients.
      source: stands to reason
    - explains: [api.same_cloud]
      join: all
      because: The API and the agents use different standalone servers.
      source: as with overlay.host.alive

  zookeeper.sessions:
    - explains: [nsdb.zookeeper.session, overlay.host.alive, zookeeper.clients_present, agent.bindings.port_active, nsdb.events.expired]
      join: all
      because: ZooKeeper refuses all agent sessions.
      source: seen after data of ZooKeeper was restored from a backup
    - explains: [agent.process.uptime, agent.process.midolman, bgp.session, bgp.session.stable, bgp.redundancy]
      join: all
      because: Agents shut themselves down when the session does not come back.
      source: as without a quorum

  zookeeper.quorum:
    - explains: [nsdb.zookeeper.session, overlay.host.alive]
      join: all
      because: Without a majority of voters every client loses its session.
      when: &lost
        - cause: status
          in: [fail]
    - explains: [nsdb.zookeeper.connect]
      join: all
      because: A voter without a majority does not serve clients.
      when:
        - cause: status
          in: [fail]
        - failed: zookeeper.mode
          where: effect.peer
    - explains: [agent.process.uptime]
      join: all
      because: Agents shut themselves down when the session does not come back.
      when:
        - cause: status
          in: [fail]
        - effect: last_exit_code    # these codes tell of another reason
          not_in: [1, 2, 113, 114, 115, 116]
          or_missing: true
    - explains: [agent.process.midolman]
      join: all
      because: Agents shut themselves down when the session does not come back.
      when:
        - cause: status
          in: [fail]
        - any:
            - effect: session_lost
              in: [true]
            - effect: share
              at_least: 0.5
    - explains: [api.http]
      join: all
      because: The API keeps everything in ZooKeeper.
      when:
        - cause: status
          in: [fail]
        - any: *without_database
    - explains: [api.auth]
      join: all
      because: The API keeps sessions and everything else in ZooKeeper.
      when:
        - cause: status
          in: [fail]
        - effect: login.blamed
          in: [other, silence]
    - explains: [bgp.session, bgp.session.stable]
      join: all
      because: Agents take BGP down a few seconds after losing ZooKeeper.
      when: *lost
    - explains: [bgp.redundancy]
      join: all
      because: Agents take BGP down a few seconds after losing ZooKeeper.
      when: *lost
    - explains: [zookeeper.mode]
      join: all
      because: A voter that is left without a majority stops serving; it still answers ruok.
      when:
        - cause: status
          in: [fail]
        # Then all voters stop. Where others serve, and this one alone is wanting, it does not follow them: it is why.
        - cause: short_by
          at_least: 2
          or_missing: true
    - explains: [agent.log.errors]
      join: all
      because: Every agent logs that it lost its session.
      when: *lost
    - explains: [agent.bindings.port_active]
      join: all
      because: A port is only active while its agent has a session.
      when: *lost
    - explains: [nsdb.events.expired]
      join: all
      because: Without a majority of voters every client loses its session.
      when: *lost
    - explains: [api.log.errors]
      join: all
      because: Without a majority of voters the API server loses its session, too.
      when:
        - cause: status
          in: [fail]
        - *of_the_session

  zookeeper.log.errors:
    - explains: [zookeeper.latency, zookeeper.outstanding, zookeeper.followers]
      join: all
      because: ZooKeeper writes each change to disk before replying.
      from_warning: true
      source: the log says how long the disk took
      when:
        - cause: signature
          in: [zookeeper_slow_disk]
    - through: [expired_sessions]
      because: Sessions end when the server waits for its disk, or rejects a request as too large.
      when: [{cause: signature, in: [zookeeper_slow_disk, zookeeper_frame_too_long]}]
    - explains: [zookeeper.ruok, zookeeper.mode]
      join: same
      because: A server that waits too long for its disk drops out of the ensemble.
      from_warning: true
      source: *any_stall
      when: [{cause: signature, in: [zookeeper_slow_disk]}]

  zookeeper.latency:
    - explains: [zookeeper.outstanding]
      join: all
      because: Requests queue up on a slow server.
    - explains: [api.http]
      join: all
      because: The API waits for ZooKeeper on every request.
    - &slow_server
      through: [expired_sessions]
      because: Sessions expire when the server is too slow.

  zookeeper.outstanding:
    - *slow_server

  cassandra.config.files:
    - explains: [cassandra.process]
      join: same
      because: The server does not start without its configuration.

  cassandra.config.cluster:
    - explains: [cassandra.process, cassandra.ring, cassandra.native_port]
      join: server
      because: A node with the wrong cluster name or address cannot join the ring or serve clients.
      when: &misplaced
        - cause: status
          in: [fail]
    - explains: [nsdb.cassandra.connect]
      join: server
      because: The server is not listening on the address that its clients use.
      when:
        - cause: status
          in: [fail]
        - effect: result
          in: [refused]
    - explains: [cassandra.log.errors]
      join: same
      because: A node that cannot join logs errors.
      source: the log tells of what the configuration shows
      when: *misplaced

  cassandra.disk:
    - explains: [cassandra.process]
      join: same
      because: Cassandra stops when it cannot write its commit log.
    - explains: [cassandra.log.errors, cassandra.native_port]
      join: same
      because: Cassandra logs write errors and stops serving.
      source: disk_failure_policy stop, the default

  cassandra.process:
    - explains: [cassandra.native_port]
      join: server
      because: The server is not running.
    - explains: [nsdb.cassandra.connect]
      join: server
      because: The server is not running, so its port refuses connections.
      when:
        - effect: result
          in: [refused]
    - explains: [cassandra.ring]
      join: all
      because: The other nodes see this one as down.
    - explains: [cassandra.log.errors]
      join: same
      because: The server logged this before it exited.
      source: the log tells of the end that the process list shows
    - explains: [cassandra.log.errors]
      join: all
      because: The other nodes log that they cannot reach this one.
      source: as with cassandra.ring
      when:
        - effect: signature
          in: [cassandra_seeds_unreachable, cassandra_messages_dropped]

  cassandra.native_port:
    - explains: [nsdb.cassandra.connect]
      join: server
      because: Nothing is listening on the client port.
      when:
        - effect: result
          in: [refused]
    - explains: [cassandra.ring]
      join: server
      because: After a disk error, a node stops serving both clients and other nodes.
      source: disk_failure_policy stop, the default
    - explains: [nsdb.cassandra.connect]
      join: server
      because: The listen queue of a hung server fills up.
      source: *any_stall
      when: [{effect: result, in: [timeout]}]

  cassandra.ring:
    - explains: [cassandra.log.errors, agent.log.errors]
      join: all
      because: Requests fail on a node with a different schema.
      source: a node rejects tables that it does not know
      when: [{cause: other_schema, in: [true]}]

  api.config.files:
    - explains: [api.process]
      join: same
      because: The server does not start without its configuration.

  api.same_cloud:
    - explains: [overlay.host.alive, overlay.zone.exists, overlay.zone.member, bgp.uplink.plugged, bgp.namespace, bgp.config,
                 bgp.routes.advertised, overlay.tunnel.destination, topology.port.bound, topology.router.state, topology.router.routes]
      join: all
      because: The hosts were compared with the database of another cloud.
      source: when all hosts disagree with the API, the API is wrong

  api.process:
    - explains: [api.http]
      join: server
      because: The API server is not running.
    - explains: [nsdb.zookeeper.session]
      join: same
      because: A stopped API server has no session.
      source: the sessions of API servers are judged like those of agents
    - explains: [api.log.errors]
      join: same
      because: The server logged this before it exited.
      source: the log tells of the end that the process list shows

  api.http:
    - explains: [api.auth]
      join: same
      because: The API returns errors, including for logins.
    - explains: [nsdb.zookeeper.session]
      join: same
      because: An API that has not started, or cannot read its database, holds no session.
      source: seen of Tomcat without its web application, and of the API of 2015.06 without ZooKeeper

  topology.router.state:
    - explains: [bgp.session, bgp.routes.advertised]
      join: port
      because: A disabled router does not run BGP.

  topology.port.bound:
    - explains: [overlay.tunnel.destination]
      join: pair
      because: Packets for the port go to a host that is not running its VM.
      source: seen in the counters of flows, which the catalogue does not have
    - explains: [vm.tap.datapath, agent.bindings.port_active]
      join: port
      because: The agent only activates ports that are bound to its own host.
    - explains: [vm.tap.name]
      join: port
      because: The port is bound to a host that is not running its VM.
      source: the catalogue looks for the tap where the machine runs; the check looks where the port is bound

  topology.port.admin:
    - explains: [bgp.uplink.plugged, agent.bindings.port_active]
      join: port
      because: A disabled port is inactive.

  bgp.uplink.plugged:
    - explains: [bgp.namespace, bgp.neigh, bgp.session, bgp.prefixes]
      join: port
      because: An inactive port carries no traffic, and the agent stops BGP on it.
    - explains: [bgp.process]
      join: port
      because: The agent stops BGP on an inactive port.
      source: the catalogue goes by the namespace, which may stay
    - explains: [bgp.redundancy]
      join: server
      because: A gateway with an inactive uplink has no session.
      source: where the namespace is gone its sessions cannot be judged
    - explains: [agent.bindings.port_active]
      join: port
      because: The inactive port is the uplink.
      source: both ask the network state database about the port, the one for every port, the other for those that BGP goes through

  bgp.uplink.forwarding:
    - &no_way_back
      explains: [bgp.uplink.replies]
      join: all
      because: Replies from the outside have no way into the cloud.
      from_warning: true
      source: seen in the counters of the uplinks

  bgp.redundancy:
    - {<<: *no_way_back, from_warning: false}

  bgp.routes.advertised:
    - *no_way_back

  bgp.namespace:
    - explains: [bgp.process, bgp.ns.link, bgp.listen]
      join: port
      because: The daemon and its links live in this namespace.
    - explains: [bgp.redundancy]
      join: all
      because: A gateway without its BGP namespace has no session.
      source: a real agent removes the namespace when it is stopped

  bgp.process:
    - explains: [bgp.session, bgp.prefixes, bgp.listen]
      join: port
      because: No BGP daemon is running.
    - explains: [bgp.redundancy]
      join: server
      because: A gateway without a daemon has no session.
      source: where the daemon is gone its sessions cannot be judged
    - explains: [bgp.session]
      join: pair
      because: No BGP daemon is running at the other end.
      source: both ends of a session can be hosts of the inventory

  bgp.listen:
    - explains: [bgp.session]
      join: port
      because: Nothing accepts the peer's connections.

  bgp.ns.link:
    - explains: [bgp.peer.address]
      join: port
      because: The namespace has lost its address on the uplink.
      source: its subnet goes with the address
    - explains: [bgp.neigh, bgp.session]
      join: port
      because: The namespace is cut off from the uplink.
      when: [{cause: cut_off, in: [true], or_missing: true}]

  bgp.peer.address:
    - explains: [bgp.neigh, bgp.session]
      join: peer
      because: The daemon has no way to an address outside its subnet.
      source: the namespace has no route but that of its link

  bgp.neigh:
    - explains: [bgp.session]
      join: peer
      because: The peer's MAC address is not resolved, so TCP cannot connect.

  bgp.config:
    - explains: [bgp.session, bgp.routes.advertised]
      join: peer
      because: Peers whose AS numbers or addresses do not match refuse each other.
    - explains: [bgp.session]
      join: pair
      because: Peers whose AS numbers do not match refuse each other.
      source: both ends of a session can be hosts of the inventory

  bgp.session:
    - explains: [bgp.log.errors]
      join: peer
      because: The daemon logs each failed attempt to set up the session.
    - explains: [bgp.prefixes, bgp.routes.default]
      join: peer
      because: Without a session nothing is received.
    - explains: [bgp.session.stable]
      join: peer
      because: The session is currently down.
    - explains: [bgp.redundancy]
      join: peer
      because: Each lost session removes one path to the outside.

  bgp.prefixes:
    - explains: [bgp.routes.default]
      join: peer
      because: The default route is among the prefixes that the peer does not announce.

  vm.tap.name:
    - explains: [vm.tap.up, vm.tap.datapath, overlay.datapath.bound_ports, agent.bindings.port_active]
      join: port
      because: The interface does not exist.
    - &unwanted_packets
      explains: [overlay.tunnel.destination]
      join: pair
      because: The destination host drops packets for a VM that cannot receive them.
      source: seen in the counters of flows, which the catalogue does not have
    - explains: [bgp.uplink.plugged]
      join: port
      because: The uplink does not exist, so its port is inactive.
      source: every bound interface must exist, not only taps

  vm.tap.up:
    - explains: [vm.tap.datapath, overlay.datapath.bound_ports, agent.bindings.port_active]
      join: port
      because: The agent takes an interface out of the datapath when it goes down.
    - *unwanted_packets
    - explains: [underlay.packets.discarded]
      join: same
      because: No VM takes the packets.
      from_warning: true
      source: the counter shows the effect
      when: [{effect: place, in: [vm]}]
