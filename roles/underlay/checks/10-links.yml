---
# Interfaces, bonds, queues and filters.
checks:
  - id: underlay.link.carrier
    asserts: Interfaces in use have a carrier.
    guide: [G01]
    subjects: fleet.used_links
    subject: {kind: link, name: name}
    where: not known(used_for) or len(used_for) > 0
    none_reason: no interface is in use
    skip_when: not interface.admin_up
    skip_reason: an interface that is administratively down shows no carrier
    fails_when: not interface.carrier
    message:
      - when: is_stray_bridge
        text: the routes for {used_for:words} lead into {name}, a bridge without any port
      - "{name} has no carrier; it is used for {used_for:words}"
    remedy:
      - when: is_stray_bridge
        text: If the network of {name} on {host} merely overlaps that of the cloud's hosts, give it another one. Otherwise put its card back into it.
      - when: interface.kind in ['bond', 'team', 'bridge', 'vlan']
        text: Check the interfaces below {name} on {host}, and their cables and switch ports.
      - Check the cable, transceiver and switch port of {name} on {host}.
    report:
      label: no carrier
      breaks: {tunnels: {used_for: [tunnel]}, outside: {used_for: [uplink]}, connections: {used_for: [trunk]}}
      proof: {run: 'ip -s link show {name}', output: underlay.ip_link, line: '^\d+: {name}[:@]'}
    causes:
      conclusive: true
      ruled_out_by: [underlay.link.oper_up]
      in_whole_rack:
        title: "the switch of {rack} seems to be down: all {n} hosts there have lost their carrier, while other racks have theirs"
        remedy: Check the power and the state of the switch of {rack}, and whether its ports were shut down.
    explains:
      - checks: [underlay.link.flaps]
        join: same
        because: The link keeps going down, and is down now.
      - checks: [underlay.link.oper_up]
        join: same
        because: Without a carrier the kernel takes the link out of service.
      - checks: [underlay.addr.tunnel_ip, underlay.route.peers, underlay.route.default, underlay.neigh.peers]
        join: same
        because: Without a carrier, the link's addresses and routes are not usable and no neighbour answers.

  - id: underlay.link.admin_up
    asserts: Interfaces in use are administratively up.
    guide: [G02]
    subjects: fleet.hops
    subject: {kind: link, name: name}
    where: role not in ['tap', 'metadata']    # vm.tap.up and agent.metadata.proxy ask this of them
    fails_when: not interface.admin_up
    message: "{name} is administratively down; it is used for {used_for:words}"
    remedy: Run `ip link set {name} up` on {host}, make it permanent, and restore its static routes.
    report:
      label: disabled links
      caption: disabled
      breaks: {tunnels: {used_for: [tunnel]}, outside: {used_for: [uplink]}, connections: {used_for: [trunk]}}
      proof: {run: 'ip -s link show {name}', output: underlay.ip_link, line: '^\d+: {name}[:@]'}
    causes:
      conclusive: true
      ruled_out_by: [underlay.link.carrier, underlay.link.oper_up]
    explains:
      - checks: [underlay.link.carrier, underlay.link.oper_up]
        join: same
        because: A disabled link has no carrier and is not operational.
      # Direct, because the carrier cannot be checked while the link is disabled.
      - checks: [underlay.addr.tunnel_ip, underlay.route.peers, underlay.route.default, underlay.neigh.peers]
        join: same
        because: The addresses and routes of a disabled link are not usable.

  - id: underlay.link.oper_up
    asserts: Interfaces in use are operational.
    guide: [G02]
    subjects: fleet.used_links
    subject: {kind: link, name: name}
    # UNKNOWN is what drivers without link detection say; DOWN, LOWERLAYERDOWN, DORMANT and NOTPRESENT mean what they say.
    fails_when: oper_state in ['down', 'lowerlayerdown', 'dormant', 'notpresent', 'testing']
    message: "{name} is in state {oper_state}; it is used for {used_for:words}"
    remedy:
      - when: oper_state == 'dormant'
        text: "{name} on {host} has a link, but waits to be let in. Check its 802.1X login, or the program that manages it."
      - Check the carrier of {name} on {host}. If it is a VLAN or a bond, check the underlying interfaces too.
    report:
      label: links down
      caption: link down
      needed_for: [tunnels]
      breaks: {tunnels: {used_for: [tunnel]}, outside: {used_for: [uplink]}, connections: {used_for: [trunk]}}
      proof: {run: 'ip -s link show {name}', output: underlay.ip_link, line: '^\d+: {name}[:@]'}
    explains:
      # Seen in the lab.
      - checks: [underlay.link.drops, underlay.packets.discarded]
        join: same
        because: What the host sends on a link that is out of service is dropped.
      - checks: [underlay.ping.peer]
        join: pair
        always: true
        because: Nothing enters or leaves the host on this link.
        when: [{cause: used_for, contains_any: [tunnel], or_missing: true}]
      - checks: [overlay.tunnel.delivery]
        join: pair
        because: Nothing enters or leaves the host on this link.
        when: [{cause: used_for, contains_any: [tunnel], or_missing: true}]
      - checks: [underlay.neigh.peers]
        join: pair
        because: The link carries no traffic, so ARP requests from peers go unanswered.
        when:
          # Without the API, it is not known which link carries tunnels.
          - {cause: used_for, contains_any: [tunnel, zookeeper, cassandra], or_missing: true}
      # A host that also runs ZooKeeper still reaches itself, so not all of its connections fail.
      - checks: [nsdb.zookeeper.session]
        join: same
        because: Nothing enters or leaves the host on this link, so the session ends.
        when: [{cause: used_for, contains_any: [tunnel, zookeeper, cassandra], or_missing: true}]
      - checks: [cassandra.ring]
        join: all
        because: The other nodes see this one as down.
        when:
          - {member: cassandra.process, where: cause.host}
          - {cause: used_for, contains_any: [tunnel, zookeeper, cassandra, default_route], or_missing: true}
      - checks: [nsdb.zookeeper.connect, nsdb.cassandra.connect]
        join: pair
        because: Nothing enters or leaves the host on this link.
        when: [{effect: result, in: [timeout, unreachable, unresolved]}]
      # Direct, because zookeeper.peer_ports is not checked if no voter can reach another.
      - checks: [zookeeper.mode, zookeeper.quorum]
        join: same
        because: The server cannot talk to the other voters.
      - checks: [zookeeper.peer_ports]
        join: pair
        because: Nothing enters or leaves the host on this link.
        when: [{cause: used_for, contains_any: [tunnel, zookeeper, cassandra], or_missing: true}]
      - checks: [underlay.time.sources]
        join: pair
        because: The link carries no traffic, including replies from time sources.
      - checks: [bgp.uplink.plugged]
        join: pair
        because: The uplink is down, so the agent takes it out of the datapath.
        when: [{cause: used_for, contains_any: [uplink], or_missing: true}]
      # Direct, because bgp.uplink.plugged cannot be checked without the API.
      - checks: [bgp.namespace, bgp.process, bgp.neigh, bgp.session]
        join: same
        because: The uplink is down, so its virtual port is inactive and BGP is stopped on it.
        when: [{cause: used_for, contains_any: [uplink], or_missing: true}]

  - id: underlay.link.standalone
    asserts: No other device or virtual port takes the packets of an interface that has the host's address.
    subjects: fleet.taken_links
    subject: {kind: link, name: name}
    # An uplink may have got a default route by DHCP, which the cloud does not need.
    fails_when: bound_link != '' and not is_tagged and not (is_uplink and len(used_for) == 1 and 'default_route' in used_for)
    warns_when: bound_link != '' and not is_tagged
    # The bridge may have the same address, and programs may be bound to the VRF. A VLAN gets its frames before the datapath does.
    info_when: taken_by != '' or bound_link != ''
    keeps: [used_for]
    message:
      - when: bound_link == ''
        text: "{name} has an address of the host, but {taken_by} takes its incoming packets; it is used for {used_for:words}"
      - when: bound_link != name
        text: "{bound_link} carries the host's address on {name}, but is bound to virtual port {key}; it is used for {used_for:words}"
      - "{name} has an address of the host, but is bound to virtual port {key}; it is used for {used_for:words}"
      - "{bound_link} carries an address of the host, but is a port of the datapath; it is used for {used_for:words}"
    remedy:
      - when: bound_link == '' and is_member
        text: >-
          Move the addresses and routes of {name} on {host} to {taken_by}, or run `ip link set {name} nomaster`. That interrupts whatever
          uses {name} through {taken_by}.
      - when: bound_link == ''
        text: Give {taken_by} on {host} another mode than passthru, or run `ip link del {taken_by}`, which interrupts whatever uses it.
      - when: is_uplink and 'tunnel' not in used_for
        text: >-
          If {bound_link} is meant for that port, move the addresses and routes of {name} on {host} to another interface. If not, unbind
          it: `midonet-cli -e host {host_id} delete binding port {key}` on an API host, which interrupts the port's traffic.
      # Without ZooKeeper, mm-ctl fails and the agent does not learn of the change.
      - when: "'zookeeper' in used_for"
        text: >-
          Unbind it: `midonet-cli -e host {host_id} delete binding port {key}` on an API host, which interrupts the port's traffic. Then run
          `mm-dpctl interface --delete {bound_link} midonet` on {host}, or reboot it if MidoNet is older than 5.0.
      - Run `mm-ctl --unbind-port {key}` on {host}, which interrupts only that port. Give the port an interface that the host does not use.
      - >-
        Delete any binding of {bound_link} on {host}, which interrupts that port's traffic. If it stays in the datapath, run
        `mm-dpctl interface --delete {bound_link} midonet` there, or reboot the host if MidoNet is older than 5.0.
    report:
      label: interfaces taken by another device
      breaks: {tunnels: {used_for: [tunnel], is_plugged: [true]}}
      proof: {run: 'ip -d link show | grep -A 2 -w {name}', output: underlay.ip_link, line: '^\d+: (\S+@)?{name}[:@]'}
    causes:
      circumstantial: [name]
    explains:
      - through: [lost_on_hop]
        because: The packets for the host's address never reach its IP stack.
        when: [{any: [{cause: is_plugged, in: [true]}, {cause: taken_by, not_in: ['']}]}]
      - checks: [underlay.time.sources, underlay.name.resolves]
        join: same
        because: The answers to the host's requests never reach its IP stack.
        when: [{cause: is_plugged, in: [true]}, {cause: is_tagged, in: [false]}, {cause: used_for, contains_any: [default_route]}]
      - checks: [underlay.route.peers]
        join: same
        because: The routes of an interface in a VRF are in that VRF's table.
        when: [{cause: is_member, in: [true]}]
      - checks: [underlay.conflict.ovs_vswitchd, overlay.datapath.bound_ports]
        join: same
        because: The host needs the interface, so the binding is what is wrong.
        when: [{match: key}, {cause: status, in: [fail]}]

  - id: underlay.link.arp
    asserts: ARP is switched on where the host has neighbours.
    subjects: fleet.used_links
    subject: {kind: link, name: name}
    # Permanent entries at both ends make up for it.
    info_when: has_arp_off
    keeps: [used_for]
    message: ARP is switched off on {name}, so {host} neither answers nor finds its neighbours; it is used for {used_for:words}
    remedy: Run `ip link set {name} arp on` on {host}, and correct whatever switched it off.
    report:
      label: interfaces without ARP
      breaks: {tunnels: {used_for: [tunnel]}}
      proof: {run: 'ip link show {name}', look_for: the flag NOARP, output: underlay.ip_link, line: '^\d+: {name}[:@]'}
    causes:
      circumstantial: [name]
    explains:
      - through: [lost_on_hop]
        because: Without ARP, the host and its neighbours do not learn each other's hardware addresses.

  - id: underlay.link.errors
    asserts: The error counters of interfaces in use are not rising.
    guide: [G01]
    subjects: fleet.hops
    subject: {kind: link, name: name}
    where: &own_counters role in ['link', 'metadata']    # underlay.packets.discarded judges taps, and overlay.tunnel.* tunnel ports
    skip_when: known(name) and not known(interface.delta)
    skip_reason: needs a second sample of the counters
    fails_when: interface.delta.error_ratio >= limit('underlay_link_error_fail_ratio')
    sample: {lost: loss.errors, total: loss.errors + loss.passed, minimum: "limit('underlay_loss_least')"}
    warns_when: loss.errors > 0
    keeps: [used_for]
    unknown_reason: the interface's counters could not be compared
    message: >-
      {name} had {interface.delta.rx_errors} receive and {interface.delta.tx_errors} transmit errors in {interface.delta.seconds:.0f} s
      ({interface.delta.rx_packets} packets in, {interface.delta.tx_packets} out); it is used for {used_for:words}
    remedy: Replace the cable or transceiver of {name} on {host}, then try another switch port. `ethtool -S {name}` shows the type of error.
    report:
      label: link errors
      breaks: &carried_functions
        tunnels: {used_for: [tunnel, vm]}
        outside: {used_for: [uplink, vm]}
        connections: {used_for: [trunk, vm]}
        metadata: {used_for: [metadata, vm]}
      rate: true
      proof: {run: 'ip -s -s link show {name}', output: underlay.ip_link}
    causes:
      effect: true
    explains:
      - checks: [underlay.ping.server]
        join: pair
        because: Corrupt frames are lost, in both directions of the link.
      - checks: [underlay.ping.quality, overlay.tunnel.dropped, overlay.tunnel.errors, zookeeper.latency]
        join: pair
        because: Corrupt frames are lost, in both directions of the link.
      # A counter sees only one end of the cable.
      - checks: [underlay.ping.quality, underlay.ping.server]
        join: centre
        from_warning: true
        because: The interface counts lost packets.
        when:
          - {cause: status, in: [warn]}
          - {cause: loss.errors, at_least: 4}    # fewer cannot account for the pings that make a path lossy
      - through: [lost_on_hop]
        because: The interface loses many packets.
        when: [{cause: status, in: [fail]}]
      - through: [uplink_loss]
        because: The uplink loses BGP keepalives.
        when: [{cause: status, in: [fail]}]

  - id: underlay.link.drops
    asserts: Interfaces in use drop no packets for lack of buffer space.
    guide: [G01]
    subjects: fleet.hops
    subject: {kind: link, name: name}
    where: *own_counters
    skip_when: known(name) and not known(interface.delta)
    skip_reason: needs a second sample of the counters
    fails_when: loss.drops > 0 and loss.drops >= (loss.drops + loss.passed) * limit('underlay_link_drop_fail_ratio')
    sample: {lost: loss.drops, total: loss.drops + loss.passed, minimum: "limit('underlay_loss_least')"}
    warns_when: loss.drops >= limit('underlay_link_drop_least') and loss.drops >= (loss.drops + loss.passed) * limit('underlay_link_drop_warn_ratio')
    keeps: [used_for]
    unknown_reason: the interface's counters could not be compared
    message: >-
      {name} dropped or missed {interface.delta.rx_dropped} incoming and {interface.delta.tx_dropped} outgoing packets in {interface.delta.seconds:.0f} s
      ({interface.delta.rx_packets} packets in, {interface.delta.tx_packets} out); it is used for {used_for:words}
    remedy: >-
      Find the rising counter with `ethtool -S {name}` on {host}. Then enlarge the ring buffers (ethtool -G; this may reset the link) and spread the
      NIC's interrupts across CPUs.
    report:
      label: interface drops
      breaks: *carried_functions
      rate: true
      proof: {run: 'ip -s -s link show {name}', output: underlay.ip_link}
    causes:
      effect: true
    explains:
      - checks: [underlay.ping.server]
        join: pair
        because: The interface runs out of buffer space.
      - checks: [underlay.ping.quality, overlay.tunnel.dropped]
        join: pair
        because: The interface runs out of buffer space and drops tunnel packets too.
      # A counter sees only one end of the cable.
      - checks: [underlay.ping.quality, underlay.ping.server]
        join: centre
        from_warning: true
        because: The interface counts lost packets.
        when: [{cause: status, in: [warn]}]
      - through: [lost_on_hop]
        because: The interface loses many packets.
        when: [{cause: status, in: [fail]}]
      - through: [uplink_loss]
        because: The uplink loses BGP keepalives.
        when: [{cause: status, in: [fail]}]

  - id: underlay.link.speed
    asserts: Network cards in use run at full duplex and at the speed of their peers.
    guide: [G01]
    subjects: fleet.cards
    subject: {kind: link, name: name}
    skip_when: not reports_speed
    skip_reason: the card is virtual or has no link
    warns_when: >-
      half_duplex or (speed_mbps < min(common_speed_mbps, limit('underlay_link_slow_mbps')) and ('tunnel' in used_for or 'uplink' in used_for))
    # Older hardware is slower.
    info_when: speed_mbps < common_speed_mbps
    message:
      - when: half_duplex
        text: "{name} runs at half duplex and {speed_mbps} Mb/s; it is used for {used_for:words}"
      - "{name} runs at {speed_mbps} Mb/s, but most of its peers run at {common_speed_mbps} Mb/s; it is used for {used_for:words}"
    remedy: >-
      Check that the switch port of {name} negotiates its speed, then run `ethtool -s {name} autoneg on` on {host}. This interrupts the link for
      some seconds. If it stays slow, replace the cable or transceiver.
    report:
      label: slow links
      caption: slow link
      proof: {run: 'ethtool {name}'}
    causes:
      circumstantial: [name, speed_mbps, used_for]
    explains:
      - through: [lost_on_hop]
        because: The link is too slow for its traffic.
        # A faster card that is merely older has to show drops.
        when: [{any: [{cause: speed_mbps, in: [10, 100, 1000]}, {cause: half_duplex, in: [true]}]}]
      - through: [uplink_loss]
        because: The uplink loses BGP keepalives.
        when: [{any: [{cause: speed_mbps, in: [10, 100, 1000]}, {cause: half_duplex, in: [true]}]}]
      - checks: [underlay.link.drops]
        join: same
        from_warning: true
        because: The link is too slow for its traffic.
      # A duplex mismatch shows as late collisions and CRC errors.
      - checks: [underlay.link.errors]
        join: same
        from_warning: true
        because: Frames collide at half duplex.
        when: [{cause: half_duplex, in: [true]}]
      - checks: [underlay.packets.discarded]
        join: same
        from_warning: true
        because: The link is too slow for its traffic, so its queue overflows.
        when: [{effect: place, in: [queue]}]

  - id: underlay.link.flaps
    asserts: Network cards in use are not flapping.
    guide: [G01]
    subjects: fleet.cards
    subject: {kind: link, name: name}
    where: not known(used_for) or len(used_for) > 0
    # Down and up again is two changes.
    fails_when: (carrier_changes >= 4 or (just_lost and logged_losses >= 2 * limit('underlay_link_losses_warn'))) and not is_member
    warns_when: carrier_changes >= 2 or logged_losses >= limit('underlay_link_losses_warn')
    message: >-
      {name} is flapping: {carrier_changes} carrier changes during this run, {logged_losses} link losses in the last hour; it is used for
      {used_for:words}
    remedy: Replace the cable or transceiver of {name} on {host}, then try another switch port.
    report:
      label: flapping links
      caption: flapping
      breaks: {tunnels: {used_for: [tunnel]}, outside: {used_for: [uplink]}, connections: {used_for: [trunk]}}
      rate: true
      proof: {run: 'ip -s -s link show {name}', output: underlay.ip_link}
    explains:
      - through: [lost_on_hop]
        because: Packets are lost each time the link goes down.
      - through: [uplink_loss]
        because: The uplink loses BGP keepalives.
      # A flapping link may be down at the moment of the sample.
      - checks: [underlay.link.errors, underlay.link.bond]
        join: same
        from_warning: true
        because: The link keeps going down.

  - id: underlay.link.bond
    asserts: All members of a bond or team have a link, and keep it.
    guide: [G01]
    subjects: fleet.bundles
    subject: {kind: bond, name: name}
    none_reason: no host has a bond or team
    skip_when: not up
    skip_reason: the bond is down, which underlay.link.carrier reports if it is in use
    warns_when: >-
      len(down_members) > 0 or (known(new_failures) and new_failures > 1)
      or ((not known(new_failures) or new_failures > 0)
      and failures >= 4 * limit('underlay_link_losses_warn') and failures * 3600 >= limit('underlay_link_losses_warn') * uptime_s)
    info_when: failures >= 4 * limit('underlay_link_losses_warn') and failures * 3600 >= limit('underlay_link_losses_warn') * uptime_s
    message:
      - when: len(down_members) > 0 and name == 'ovs-system'
        text: "Open vSwitch has cards without a link: {down_members}"
      - when: len(down_members) > 0
        text: "{name} is degraded: no link on {down_members}"
      - when: new_failures > 1
        text: "{name} keeps failing over: it counted {new_failures} link failures during this run"
      - "{name} has counted {failures} link failures since the host booted {uptime_s:duration} ago, and {new_failures} during this run"
      - "{name} has counted {failures} link failures since the host booted {uptime_s:duration} ago; one sample cannot show whether they continue"
    remedy:
      - when: len(down_members) > 0
        text: Check the cable, transceiver and switch port of {down_members} on {host}.
      - If {name} on {host} monitors its links by ARP, check that its arp_ip_target answers. Otherwise check the cables and switch ports.
    report:
      label: degraded bonds
      caption: degraded bond
      proof: {run: 'ip link show master {name}'}
    causes:
      circumstantial: [name, failures]
    explains:
      - checks: [underlay.link.drops, underlay.ping.quality, underlay.ping.server]
        join: centre
        from_warning: true
        because: The remaining members have to carry all traffic.
      - through: [packet_loss, isolation, timeouts]
        because: The switch may still send traffic to the dead member.
        when: [{cause: status, in: [warn]}]

  - id: underlay.link.failover
    asserts: A bond in use moves its traffic to the members that have a link.
    guide: [G01]
    subjects: fleet.bundles
    subject: {kind: bond, name: name}
    none_reason: no host has a bond or team
    skip_when: len(used_for) == 0
    skip_reason: the bond is not in use
    fails_when: live_members > 0 and (len(dead_senders) > 0 or (not up and live_members < min_links))
    message:
      - when: len(dead_senders) > 0
        text: "{name} still sends over {dead_senders}, which has no carrier: its link monitoring is off; it is used for {used_for:words}"
      - "{name} is down because min_links is {min_links}, and there is no link on {down_members}; it is used for {used_for:words}"
    remedy:
      - when: len(dead_senders) > 0
        text: Run `ip link set {name} type bond miimon 100` on {host}, and make it permanent. Then check the cable and switch port of {dead_senders}.
      - Check the cable and switch port of {down_members} on {host}. To run on fewer links until then, run `ip link set {name} type bond min_links 1`.
    report:
      label: bonds that do not fail over
      caption: bond does not fail over
      breaks: {tunnels: {used_for: [tunnel]}, outside: {used_for: [uplink]}, connections: {used_for: [trunk]}}
      proof: {run: 'ip link show master {name}; cat /proc/net/bonding/{name}'}
    causes:
      circumstantial: true
    explains:
      # Recorded on Linux 6.1.
      - checks: [underlay.link.carrier, underlay.link.oper_up, underlay.link.bond, underlay.link.drops, underlay.link.errors]
        join: same
        because: The bond does not move its traffic to the member that works.
      - through: [lost_on_hop, uplink_loss]
        because: The bond sends packets over a dead link.

  - id: underlay.link.aggregation
    asserts: A bond and its switch agree on how links are bundled.
    guide: [G01]
    subjects: facts.bonds
    subject: {kind: bond, name: name}
    none_reason: the host has no bond
    skip_when: len(members) < 2
    skip_reason: the bond has fewer than two members
    warns_when: len(unbundled_members) > 0
    # Both are right if the switches are set up for them, which the host cannot see.
    info_when: len(standby_members) > 0 or startswith(mode, 'load balancing') or mode == 'fault-tolerance (broadcast)'
    message:
      warn: "the switch does not bundle {unbundled_members} into {name}: no LACP partner, out of sync, or in another aggregator"
      info:
        - when: len(standby_members) > 0
          text: "the active aggregator of {name} does not include {standby_members}"
        - "{name} is in {mode} mode, which needs a static port channel on the switch"
    remedy: >-
      Put the switch ports of {name} on {host} into one port channel that matches the bond's mode, or change the mode (`cat /proc/net/bonding/{name}`).
    report:
      label: mismatched bonds
      caption: mismatched bond
      proof: {run: 'cat /proc/net/bonding/{name}'}
    causes:
      circumstantial: [name, mode, standby_members]
    explains:
      - through: [packet_loss, isolation, timeouts]
        because: The host and the switch disagree on which links carry traffic, so some of it is lost.
      - checks: [underlay.ping.duplicates]
        join: centre
        from_warning: true
        because: The switch delivers packets to several members of the bond.

  - id: underlay.link.lro_off
    asserts: LRO is off on uplinks (it breaks forwarded traffic).
    subjects: fleet.uplinks
    subject: {kind: link, name: name}
    none_reason: the run has no gateway with an uplink
    warns_when: len(merging_links) > 0
    unknown_reason: the offload settings were not reported
    message: "large receive offload is enabled on {merging_links}: merged packets are too large for tunnels and VMs"
    remedy:
      - when: len(merging_links) == 1
        text: >-
          Run `ethtool -K {merging_links} lro off` on {host}, then make it permanent in the network configuration. Some cards interrupt the link
          for a moment.
      - >-
        Turn LRO off (ethtool -K) for {merging_links} on {host}, then make it permanent in the network configuration. Some cards interrupt the link
        for a moment.
    report:
      label: uplinks with LRO
      proof: {run: 'ethtool -k {name}'}

  - id: underlay.link.queue
    asserts: No queueing discipline is set to drop the packets that must pass an interface.
    subjects: fleet.hops
    subject: {kind: link, name: name}
    fails_when: is_blocked_by_queue
    keeps: [used_for, vm_ports]
    message:
      - when: known(vm)
        text: "{queue.name} on {name}, the tap of {vm}, {queue.effect}{queue.counted:aside}"
      - "{queue.name} on {name} {queue.effect}{queue.counted:aside}; it is used for {used_for:words}"
    remedy: Unless it is there on purpose, run `{queue.removal:remedy}` on {host}, which removes it, and correct whatever set it.
    report:
      label: blocking queues
      caption: queue drops packets
      breaks: *carried_functions
      proof: {run: 'tc -s qdisc show dev {name}', output: underlay.queues, line: ' dev {name} '}
    explains: &dropped_on_hop
      - checks: [underlay.packets.discarded, underlay.link.drops]
        join: same
        because: The interface counts the packets that it drops.
      - checks: [overlay.tunnel.delivery, overlay.tunnel.large, overlay.tunnel.traffic, overlay.tunnel.errors, overlay.tunnel.dropped,
                 underlay.mtu.path, underlay.paths.delivery, connectivity.tunnel.delivery, connectivity.tunnel.full_size]
        join: pair
        because: The host itself drops the tunnel packets.
        when: [{cause: used_for, contains_any: [tunnel]}]
      - through: [lost_on_hop]
        because: The host itself drops the packets on that interface.
        when: [{cause: in_datapath, in: [false]}]
      - checks: [bgp.session, bgp.session.stable, bgp.neigh, bgp.uplink.forwarding, bgp.uplink.delivery]
        join: same
        because: The host itself drops the packets on its uplink.
        when: [{cause: used_for, contains_any: [uplink]}]
      - checks: [bgp.uplink.replies, connectivity.gateway.outside]
        join: all
        because: The gateway itself drops the packets on its uplink.
        when: [{cause: used_for, contains_any: [uplink]}]

  - id: underlay.link.filter
    asserts: No filter of an interface drops the packets that must pass it.
    subjects: fleet.hops
    subject: {kind: link, name: name}
    skip_when: known(name) and not has_tc and not is_blocked_by_filter
    skip_reason: tc filters are read only on agents' hosts
    fails_when: is_blocked_by_filter
    warns_when: uncounted_filter != '' or unread_filter != ''
    keeps: [used_for, vm_ports]
    message:
      - when: not known(filter) and unread_filter != ''
        text: "a firewall rule on {name} may give ARP packets a wrong address; the listing of {unread_filter} does not show whether it does"
      - when: not known(filter)
        text: "{uncounted_filter} on {name} drops some kinds of packets of VMs, and has no counter to show whether it does harm"
      - when: known(vm)
        text: "{filter.name} on {name}, the tap of {vm}, {filter.effect}{filter.counted:aside}"
      - "{filter.name} on {name} {filter.effect}{filter.counted:aside}; it is used for {used_for:words}"
    remedy:
      - when: not known(filter) and unread_filter != ''
        text: >-
          Read the rule in `arptables-save; nft -a list ruleset` on {host}. Unless it writes the host's own address, delete it, and remove it
          from whatever set it.
      - Unless it is there on purpose, run `{filter.removal:remedy}` on {host}, which deletes it, and remove it from whatever set it.
      - >-
        Unless it is there on purpose, delete that rule on {host} (`nft -a list ruleset` shows its handle), or accept these packets ahead of
        that rule or policy. Do the same in whatever set it.
    report:
      label: blocking filters
      caption: filter drops packets
      breaks: *carried_functions
      proof:
        run: for at in ingress egress root; do tc -s filter show dev {name} $at; done
        run_for: {filter_tool: {nft: nft -a list ruleset}}
        look_for: the filter or rule that is named above
        output: underlay.filters
        section: '{name} '
    explains: *dropped_on_hop
