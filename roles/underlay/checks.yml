---
# The network below the overlay: interfaces, MTU, addresses, routes, firewall, kernel, clock, disks.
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

  - id: underlay.mtu.port
    asserts: Tunnel ports, trunks and the interface metadata have room for the packets of VMs.
    subjects: fleet.hops
    subject: {kind: link, name: name}
    where: role in ['tunnel_port', 'metadata'] or 'trunk' in used_for
    none_reason: no host lists a tunnel port or a trunk as an interface
    # The proxy tells each VM how large a segment may be, but Linux never announces less than 256 bytes.
    fails_when: interface.mtu < packet_bytes and (role != 'metadata' or interface.mtu < 296)
    keeps: [used_for]
    message: "{name} has MTU {interface.mtu}, too small for {packet_bytes}-byte packets from VMs; it is used for {used_for:words}"
    remedy: >-
      Run `ip link set {name} mtu {packet_bytes}` on {host}, and keep the network manager away from that interface. Some cards interrupt
      the link for a moment.
    report:
      label: low MTU in the datapath
      breaks: *carried_functions
      proof: {run: 'ip -s link show {name}', output: underlay.ip_link, line: '^\d+: {name}[:@]'}
    explains:
      - checks: [overlay.tunnel.errors, overlay.tunnel.dropped, underlay.link.errors]
        join: same
        because: The datapath counts each packet that does not fit as a transmit error.
      - checks: [overlay.tunnel.large, overlay.tunnel.delivery, connectivity.tunnel.full_size, connectivity.tunnel.bulk]
        join: pair
        because: Large packets do not fit the tunnel port.
        when: [{cause: used_for, contains_any: [tunnel]}]

  - id: underlay.mtu.route
    asserts: No route to a tunnel peer has an MTU that is too small for the tunnel.
    subjects: fleet.routes_to
    subject: {kind: route, name: address}
    where: purpose == 'tunnel' and (known(mtu) or not known(found))
    none_reason: no route to a tunnel peer has an MTU of its own
    fails_when: mtu < packet_bytes
    keeps: [link]
    message: the route to {address} has MTU {mtu}, but tunnels need {packet_bytes}
    remedy: Find the route with `ip route show to match {address}` on {host}. Replace it by one without an MTU, and correct whatever set it.
    report:
      label: low route MTU
      breaks: [tunnels]
      proof: {run: 'ip route get {name}', output: underlay.ip_route, line: ' mtu '}
    explains:
      - checks: [underlay.mtu.path, overlay.tunnel.large, overlay.tunnel.errors, overlay.tunnel.dropped, connectivity.tunnel.full_size]
        join: pair
        because: Full-size tunnel packets do not fit the route.
      - checks: [underlay.paths.delivery]
        join: pair
        because: Full-size probes do not fit either.
        when: [{effect: loss, in: [large]}]
      - checks: [underlay.packets.discarded]
        join: same
        because: Full-size tunnel packets do not fit the route.
        when: [{effect: place, in: [too_large]}]

  - id: underlay.mtu.headroom
    asserts: The tunnel interface has room for a full-size VM packet plus the tunnel overhead.
    guide: [G20]
    subjects: fleet.tunnel_endpoints
    subject: {kind: link, name: link, key: zone}
    none_reason: no agent host is a member of a tunnel zone
    fails_when: mtu < limit('underlay_vm_mtu') + overhead
    unknown_reason: the MTU of the tunnel interface or the type of the tunnel zone is unknown
    message: "{link} has MTU {mtu}, but {limit('underlay_vm_mtu')}-byte VM packets need {limit('underlay_vm_mtu') + overhead} in a {zone_type} tunnel"
    remedy: >-
      Check that the switch port allows it, then run `ip link set {link} mtu {max(limit('underlay_vm_mtu') + overhead, common_mtu)}` on {host} and
      make it permanent. Some cards interrupt the link for a moment. Or lower the MTU of the VMs.
    report:
      label: MTU too small
      covered_by: [underlay.mtu.path]
      breaks: [tunnels]
      proof: {run: 'ip -s link show {name}', output: underlay.ip_link, line: '^\d+: {name}[:@]'}
    causes:
      settings: [mtu]
    explains:
      - checks: [underlay.paths.delivery]
        join: pair
        because: Full-size probes do not fit either.
        when: [{effect: loss, in: [large]}]
      - checks: [overlay.tunnel.large]
        join: pair
        because: Large tunnel packets do not fit the link at one end.
      - checks: [overlay.mtu.dhcp]
        join: same
        because: The tunnel interface's MTU is too low for the MTU that VMs are given.
      - checks: [underlay.mtu.path]
        join: pair
        always: true
        because: A full-size packet and the tunnel header do not fit the link at one end.
      - checks: [overlay.tunnel.errors, overlay.tunnel.dropped]
        join: same
        because: A full-size packet and the tunnel header do not fit the host's own link.
      - checks: [underlay.packets.discarded]
        join: same
        from_warning: true
        because: Full-size tunnel packets do not fit the link.
        when: [{effect: place, in: [too_large]}]

  - id: underlay.mtu.consistent
    asserts: The tunnel interface has the same MTU as most others in its zone.
    guide: [G20]
    # When the API tells no zones, these are interfaces towards the NSDB that take less than most others in their network.
    subjects: fleet.tunnel_endpoints
    subject: {kind: link, name: link, key: zone}
    none_reason: no agent host is a member of a tunnel zone
    fails_when: mtu < common_mtu
    warns_when: mtu > common_mtu
    unknown_reason: the MTU of the tunnel interface is unknown on this host or on its peers
    keeps: [zone]
    message:
      # trace and --limit query only a part of the zone.
      - when: known(zone) and members == 2
        text: "{link} has MTU {mtu}, but the other queried member of zone {zone_name} has {common_mtu}"
      - when: known(zone)
        text: "{link} has MTU {mtu}, but {common_mtu} is usual among the {members} queried members of zone {zone_name}"
      - when: members == 2
        text: "{link} has MTU {mtu}, but the other interface in {common_subnet} has {common_mtu}"
      - "{link} has MTU {mtu}, but most of the {members} interfaces in {common_subnet} have {common_mtu}"
    remedy:
      - when: mtu < common_mtu
        text: >-
          Run `ip link set {link} mtu {common_mtu}` on {host}, then make it permanent in the network configuration. Some cards interrupt the link for
          a moment.
      # Lowering it would cut off storage or VLANs that rely on the larger one.
      - Find out whether anything on {host} needs the larger MTU. Then lower it on {link} to {common_mtu}, or raise it on the other hosts.
    report:
      label: MTU mismatches
      compares_hosts: true
      caption: MTU mismatch
      covered_by: [underlay.mtu.path]
      breaks: [tunnels]
      proof: {run: 'ip -s link show {name}', output: underlay.ip_link, line: '^\d+: {name}[:@]'}
    causes:
      settings: [mtu]
    explains:
      - checks: [underlay.paths.delivery]
        join: pair
        because: Full-size probes do not fit either.
        when: [{effect: loss, in: [large]}]
      - checks: [underlay.mtu.server]
        join: pair
        because: The end with the lower MTU limits the packet size.
      - checks: [overlay.tunnel.large]
        join: pair
        because: Large tunnel packets do not fit the link at one end.
      - checks: [underlay.mtu.headroom, underlay.mtu.path]
        join: pair
        always: true
        because: The end with the lower MTU limits the packet size.
      # Direct, because underlay.mtu.headroom cannot fail while the VMs' largest MTU is unknown.
      - checks: [overlay.tunnel.errors, overlay.tunnel.dropped]
        join: same
        because: Full-size tunnel packets from peers do not fit this link.

  - id: underlay.mtu.uplink
    asserts: Gateway uplinks have room for a full-size VM packet.
    subjects: fleet.uplinks
    subject: {kind: link, name: name}
    none_reason: the run has no gateway with an uplink
    # Nobody between VM and uplink tells the sender that its packet is too long: the datapath throws it away.
    fails_when: mtu < limit('underlay_vm_mtu') or (mtu < common_mtu and mtu < limit('underlay_outside_mtu'))
    message:
      - when: mtu < limit('underlay_vm_mtu')
        text: "{name} has MTU {mtu}, too small for {limit('underlay_vm_mtu')}-byte packets from VMs"
      - "{name} has MTU {mtu}, but most of the {uplinks} uplinks have {common_mtu}: it drops full-size incoming packets"
    remedy: >-
      Check that the upstream router allows it, then run `ip link set {name} mtu {max(common_mtu, limit('underlay_vm_mtu'))}` on {host} and make it
      permanent. Some cards interrupt the link for a moment.
    report:
      label: low uplink MTU
      compares_hosts: true
      breaks: [outside]
      proof: {run: 'ip -s link show {name}', output: underlay.ip_link, line: '^\d+: {name}[:@]'}

  - id: underlay.mtu.path
    asserts: Full-size packets pass unfragmented between tunnel addresses wherever small ones do.
    guide: [G20]
    subjects: fleet.tunnel_pairs
    subject: {kind: pair, name: to_address}
    suspects: {traffic: [tunnel]}
    none_reason: no host has a tunnel peer to probe
    # The small pings are needed only to interpret a loss of large ones.
    skip_when: >-
      (known(received) or full_size.loss_ratio > 0)
      and (received == 0 or ((is_overruled or may_have_bad_path) and received < ping.sent)
      or (filtered != 'none' and not known(full_size.error)))
    skip_reason: small packets are lost too, or a firewall drops some pings
    # What gets through once has room; that the rest is lost has another reason.
    fails_when: full_size.received == 0 and not full_size_traced and not full_size_probed and is_too_narrow
    sample: {lost: full_size.sent - full_size.received, total: full_size.sent, minimum: "limit('underlay_ping_loss_least')"}
    warns_when: full_size.received == 0 and (full_size_traced or is_too_narrow)
    unknown_reason: ping gave no result
    keeps: [path_mtu]
    message:
      fail:
        - traffic from {from_address} to {to_address} is limited to {path_mtu} bytes; tunnels need {full_size_bytes}
        - "{full_size_bytes}-byte packets from {from_address} to {to_address} are lost, while small ones get through"
      warn:
        - when: full_size_probed
          text: a router with MTU {path_mtu} fragments tunnel packets; they have {full_size_bytes} bytes, and go from {from_address} to {to_address}
        - when: full_size_probed
          text: "{full_size_bytes}-byte pings from {from_address} to {to_address} are lost, but UDP of that size gets through on many paths"
        - >-
          only {full_size.received} of {full_size.sent} {full_size_bytes}-byte pings from {from_address} to {to_address} were answered;
          {received} of {ping.sent} small ones were
    remedy: >-
      Find the switch, router or interface between {host} and {peer} that does not pass {full_size_bytes} bytes, and raise its MTU.
    report:
      label: full-size packets lost
      breaks: [tunnels]
      proof:
        run: ping -n -c 3 -M do -s {payload} -I {from_address} {to_address}
        output: underlay.ping_full_size
        line: ' [1-9][\d.]*% packet loss|Frag needed|too long|is unreachable'
        section: '{name}'
      tunnel_map: {fail: narrow, pass: pinged}
    causes:
      effect: true
      per_path: {full_size_probed: [false]}
    explains:
      - checks: [underlay.paths.delivery]
        join: pair
        because: Full-size probes do not fit either.
        when: [{effect: loss, in: [large]}]
      - checks: [underlay.mtu.server]
        join: all
        because: A low MTU on a switch or router affects server traffic as well as tunnels.
      - checks: [overlay.tunnel.large]
        join: all    # large fleets ping only a sample of the pairs
        because: The path MTU is too low for large packets, including tunnel packets.
      - checks: [overlay.tunnel.delivery]
        join: all
        because: The large ones among the tunnel packets are lost.
        when: [{effect: arrived, in: [true]}]

  - id: underlay.addr.tunnel_ip
    asserts: The host's tunnel zone address is configured on an interface that is up.
    guide: [G14]
    subjects: fleet.tunnel_endpoints
    subject: {kind: address, name: address, key: zone}
    none_reason: no agent host is a member of a tunnel zone
    fails_when: not address_on_host or not link_up or lacks_local_route
    unknown_reason: the host's tunnel address or the state of its interface is unknown
    keeps: [link, zone]
    message:
      - when: not address_on_host
        text: zone {zone_name} sends tunnel traffic for {host} to {address}, but the host does not have that address
      - when: lacks_local_route and link_up
        text: "{host} accepts no packets for its tunnel address {address}, because the local route for it is missing"
      - zone {zone_name} sends tunnel traffic for {host} to {address}, which is on an interface that is down
    remedy:
      - when: lacks_local_route and link_up
        text: Run `ip route add local {address} dev {address_link} table local` on {host}, and correct whatever deleted that route.
      - when: address_on_host
        text: Run `ip link set {link} up` on {host}.
      - >-
        If {host} has lost {address}, add it to its tunnel interface again. If the zone is wrong, change it to {likely_address}:
        `midonet-cli -e tunnel-zone {zone} delete member host {host_id};
        midonet-cli -e tunnel-zone {zone} add member host {host_id} address {likely_address}` on an API host.
      - >-
        If {host} has lost {address}, add it to its tunnel interface again. If the zone is wrong, change it to the ADDRESS that the peers reach:
        `midonet-cli -e tunnel-zone {zone} delete member host {host_id};
        midonet-cli -e tunnel-zone {zone} add member host {host_id} address ADDRESS` on an API host.
    report:
      label: missing tunnel addresses
      caption: tunnel address missing
      breaks: [tunnels]
      proof: {run: ip addr show; ip -4 route show table local, output: topology.nsdb, section: TunnelZone$, line: '{name}'}
    explains:
      - checks: [overlay.tunnel.errors, overlay.tunnel.dropped]
        join: same
        because: The tunnel port cannot send from an address that the host does not have.
      - checks: [overlay.tunnel.delivery, overlay.tunnel.destination]
        join: pair
        because: Tunnels lead to an unassigned address.
      - checks: [underlay.neigh.peers]
        join: all
        because: Other hosts send ARP requests for an unassigned address.
        when: [{match: address}]
      # Seen when the address was removed from a running host.
      - checks: [zookeeper.mode, zookeeper.quorum]
        join: same
        because: Without its address the server cannot talk to the other voters.
      # Seen when the address was removed from a running host.
      - checks: [zookeeper.peer_ports]
        join: same
        because: The other voters try to reach an unassigned address.
      - checks: [underlay.ping.peer]
        join: pair
        always: true
        because: Peers send to an unassigned address.
      - checks: [overlay.tunnel.traffic]
        join: pair
        because: Tunnels lead to an unassigned address.
      - checks: [overlay.mtu.dhcp]
        join: pair
        because: An agent that cannot find its tunnel address gives VMs an MTU that ignores the tunnel overhead.
      - checks: [underlay.neigh.peers]
        join: pair
        because: Peers send ARP requests for an unassigned address.
      # Seen when the address was removed from a running host.
      - checks: [underlay.route.peers]
        join: same
        because: An interface that loses its address also loses the routes that depend on it.
      # Seen when the address was removed from a running host.
      - checks: [underlay.time.sources]
        join: same
        because: Without its address the host cannot reach its time sources.
      # Seen when the address was removed from a running host.
      - checks: [nsdb.zookeeper.connect, nsdb.cassandra.connect]
        join: same
        because: Without its address the host cannot reach the servers.
        when: [{effect: result, in: [timeout, unreachable]}]
      - checks: [underlay.route.peers]
        join: all
        because: Other hosts have no route to an address that is wrong in the tunnel zone.
        when: [{match: address}]

  - id: underlay.addr.unique
    asserts: No two hosts share an IP address, or a MAC address on the same network.
    subjects: fleet.addresses
    subject: {kind: address, name: address, peer: peer, key: key}
    fails_when: holders > 1
    keeps: [used_for, link]
    message:
      - "{address} is on {host} ({link}), but {card} also answers for it; that card was made by {maker}"
      - "{address} is on {host} ({link}), but {card} also answers for it"
      - "{address} is on {host} ({link}) and on {others}"
    remedy:
      - Change the address on either {host} or {card}. Neighbours may keep the wrong ARP entry for a minute.
      - Change the address on either {host} or {others}. Neighbours may keep the wrong ARP entry for a minute.
    report:
      label: duplicate addresses
      compares_hosts: true
      caption: duplicate address
      breaks: {tunnels: {used_for: [tunnel]}, outside: {used_for: [uplink]}, connections: {used_for: [trunk]}}
      proof: {run: '(ip -o addr show; ip -o link show) | grep -wF {name}', output: underlay.ip_addr, line: '{name}'}
    causes:
      other_hosts: others
      group_by: key
    explains:
      - checks: [underlay.ping.server]
        join: pair
        because: Replies alternate between the two owners of the address.
      - checks: [overlay.tunnel.delivery, overlay.tunnel.destination]
        join: pair
        because: Tunnel packets alternate between the two owners of the address.
      - checks: [underlay.neigh.peers, underlay.ping.peer, underlay.ping.quality, overlay.zone.address, nsdb.zookeeper.session]
        join: pair
        because: Replies alternate between the two owners of the address.
      - checks: [underlay.addr.tunnel_ip, underlay.identity.unique]
        join: same
        because: The host has another host's address instead of its own.
      - checks: [nsdb.zookeeper.connect, nsdb.cassandra.connect]
        join: pair
        because: TCP replies alternate between the two owners of the address.
        when: [{effect: result, in: [timeout, unreachable]}]
      - checks: [underlay.ping.duplicates]
        join: centre
        from_warning: true
        because: Both owners of the address answer.

  - id: underlay.addr.mask
    asserts: Hosts in the same network use the same netmask.
    subjects: fleet.netmasks
    subject: {kind: address, name: address}
    none_reason: no interface in use has an IPv4 network
    # Harmless as long as routes or proxy ARP make up for it.
    info_when: prefix_length != common_prefix_length
    keeps: [link]
    message: "{link} has {address}/{prefix_length}, but the other hosts in its network use the netmask /{common_prefix_length}"
    remedy: Change the address of {link} on {host} to {address}/{common_prefix_length} in its network configuration, and restore its routes.
    report:
      label: wrong netmasks
      compares_hosts: true
      caption: wrong netmask
      proof: {run: ip addr show, output: underlay.ip_addr, line: '{name}'}
    causes:
      circumstantial: true
    explains:
      - checks: [underlay.route.peers, underlay.route.default]
        join: centre
        from_warning: true
        because: With the wrong netmask, the host treats remote addresses as local, or vice versa.
      - through: [isolation, timeouts]
        because: With the wrong netmask, the host treats remote addresses as local, or vice versa.

  - id: underlay.route.default
    asserts: The host has one usable default route.
    guide: [G03]
    subjects: fleet.routing
    subject: {kind: host}
    fails_when: default_conflict or len(default_down) > 0
    warns_when: default_expected and default_routes < 1 and limit('underlay_default_route_wanted')
    message:
      fail:
        - when: len(default_down) > 0
          text: the default route goes through {default_down}, which is down
        - "default routes with the same metric go through different interfaces: {default_links}"
      warn: there is no default route
    remedy:
      fail:
        - when: len(default_down) > 0
          text: Bring up {default_down} on {host}, or remove that default route.
        - Remove the unwanted default route on {host}. Check first that your own SSH session does not depend on it.
      warn:
        - >-
          Run `ip route add default via {usual_gateway}` on {host}, as other hosts in its network have it, and make it permanent. If it
          should have none, set underlay_default_route_wanted to false.
        - Restore the default route on {host}. If your site has none, set underlay_default_route_wanted to false.
    report:
      label: broken default routes
      compares_hosts: true
      caption: broken default route
      proof: {run: ip route show default | grep . || echo no default route, output: underlay.ip_route, line: ^default}
    causes:
      settings: [default_routes]
    explains:
      - checks: [underlay.route.peers]
        join: same
        from_warning: true
        because: Other subnets are only reachable through the default route.
        when: [{effect: usual_destination, in: [default]}]
      - checks: [underlay.route.peers, underlay.time.sources, underlay.name.resolves]
        join: same
        because: Other subnets are only reachable through the default route.
      - through: [isolation, timeouts]
        because: Without a default route the host cannot answer other subnets.

  - id: underlay.route.peers
    asserts: Routes to tunnel peers and servers use the intended interface.
    guide: [G03]
    subjects: fleet.routes_to
    subject: {kind: route, name: address}
    none_reason: no host has peers or servers
    fails_when: >-
      is_certain and (not found or type != 'unicast' or link == 'lo' or linkdown
      or (purpose == 'metadata' and (link != 'metadata' or known(gateway))))
    warns_when: not is_certain or (known(tunnel_link) and link != tunnel_link)
    message:
      fail:
        - when: purpose == 'metadata' and len(vm_ports) > 0
          text: "the route to {address} does not lead straight to the interface metadata: the proxy's answers never reach the VM behind it"
        - when: purpose == 'metadata'
          text: "the route to 169.254.0.0/16 does not use the interface metadata: the proxy's answers never reach the VMs of {host}"
        - when: known(own_address)
          text: "{host} keeps its packets for {address} ({purpose:words}), because it has {own_address} on its own interface {link}"
        - when: not found
          text: there is no route to {address} ({purpose:words})
        - when: linkdown
          text: the route to {address} ({purpose:words}) uses an interface that has no link
        - when: link == 'lo'
          text: the route to {address} ({purpose:words}) points to the loopback interface
        - the route to {address} ({purpose:words}) is of type {type}
      warn:
        - when: not is_certain
          text: "a local route covers {address} ({purpose:words}), so {host} may keep its packets, now or once its routing rules change"
        - the route to {address} ({purpose:words}) uses {link}, but the tunnel address is on {tunnel_link}
    remedy:
      - when: purpose == 'metadata' and len(vm_ports) > 0
        text: Find the route or rule that covers {address} with `ip route show table all to match {address}; ip rule` on {host}, and remove it.
      - when: purpose == 'metadata'
        text: >-
          Run `ip route replace 169.254.0.0/16 dev metadata` on {host}, and keep the network manager away from that interface. If
          `ip route get {address} from 169.254.169.254` still shows another way, remove the route or rule that overrides it.
      - when: known(own_address)
        text: >-
          Run `ip address del {own_address} dev {link}` on {host}, which interrupts whatever uses that address there. Correct the program
          that added it, or it will come back.
      - when: type == 'local'
        text: Find the local route with `ip route show table all to match {address}` on {host}, and narrow or remove it.
      - when: is_by_mark
        text: >-
          The firewall of {host} marks these packets, and a routing rule selects this route for that mark. Find the rule with `ip rule`, and
          exempt the packets for {address} from the mark.
      - when: purpose == 'minion'
        text: Run `ip address add 127.0.0.1/8 dev lo` on {host}, and correct whatever removed that address.
      - when: linkdown
        text: The route exists, but {link} on {host} has no carrier. Restore that link, or route {address} over another.
      - when: is_host_route and type in ['blackhole', 'unreachable', 'prohibit']
        text: Unless it was added on purpose, run `ip route del {type} {address}/32` on {host}. This deletes the route to that one address.
      - when: not found
        text: Run `ip route add {usual_destination} via {usual_gateway}` on {host}, as other hosts in its network have it, and make it permanent.
      - when: not found
        text: Restore the route to {address} on {host}. `ip route` on a host in the same network shows the gateway.
      - Correct the route to {address} on {host}.
    keeps: [purpose, usual_destination, link, vm_ports]
    report:
      label: broken routes
      caption: broken route
      breaks: {tunnels: {purpose: [tunnel]}, metadata: {purpose: [metadata]}, connections: {purpose: [minion]}}
      merges_healthy: true
      proof: {run: 'ip route show to match {name}; ip route get {name}', output: underlay.ip_route, line: '^(\w+ )?{name}'}
    causes:
      configured_in: the tunnel zone or the agents' list of servers
    explains:
      # Seen on a real agent of 2015.06.
      - checks: [overlay.tunnel.errors, overlay.tunnel.dropped]
        join: same
        because: The tunnel port counts each packet that it has no route for.
        when: [{cause: purpose, in: [tunnel]}]
      - through: [refused_sends]
        because: The agent drops each new connection whose state it cannot send to its minion.
        when: [{cause: purpose, in: [minion]}]
      - checks: [nsdb.zookeeper.connect, nsdb.cassandra.connect]
        join: centre
        from_warning: true
        because: The route that diverts tunnels diverts connections to servers, too.
        when:
          - {effect: result, in: [timeout, unreachable], or_missing: true}
          - {cause: status, in: [warn]}
          - {cause: found, in: [true]}
      - checks: [underlay.route.rp_filter]
        join: pair
        from_warning: true
        because: With a wrong route, requests and replies use different interfaces.
      - checks: [overlay.tunnel.delivery]
        join: pair
        from_warning: true
        because: The route to the far end is missing or wrong.
      - checks: [underlay.ping.peer]
        join: pair
        from_warning: true
        because: The route to the far end is missing or wrong.
      - checks: [nsdb.zookeeper.connect, nsdb.cassandra.connect]
        join: pair
        from_warning: true
        because: The route to the far end is missing or wrong.
        when: [{effect: result, in: [timeout, unreachable]}]
      - checks: [nsdb.zookeeper.connect, nsdb.cassandra.connect]
        join: same
        because: The host connects to itself instead of the server.
        when: [{cause: type, in: [local]}, {effect: result, in: [refused]}]
      - checks: [agent.metadata.nova]
        join: same
        because: The route to Nova's host is missing or wrong.
        when: [{match: address}]
      - checks: [zookeeper.peer_ports]
        join: pair
        because: The route between the two voters is missing or wrong.
        when: [{effect: status, in: [warn]}]

  - id: underlay.route.uplinks
    asserts: Tunnels have as many uplinks as on most other hosts.
    subjects: fleet.tunnel_endpoints
    subject: {kind: address, name: address, key: zone}
    none_reason: no agent host is a member of a tunnel zone
    skip_when: common_uplinks == 1
    skip_reason: most hosts have one uplink
    warns_when: len(uplinks) > 0 and len(uplinks) < common_uplinks
    unknown_reason: the routes to the tunnel peers are unknown
    message: "tunnels leave only through {uplinks}, but most hosts of zone {zone_name} have {common_uplinks} uplinks"
    remedy: Look for an interface of {host} that has lost its link or its BGP session. `ip link show` lists them.
    report:
      label: lost uplinks
      proof: {run: ip route, output: underlay.ip_route, line: '^default|nexthop'}

  - id: underlay.route.unusual
    asserts: The host has the same routes to the fleet's networks as other hosts.
    subjects: fleet.netmasks
    subject: {kind: address, name: address}
    none_reason: no interface in use has an IPv4 network
    # A route of its own may do just as well.
    info_when: len(odd_routes) > 0
    message: no other host has the route {odd_routes}, which covers some of the fleet's hosts
    remedy: Compare `ip route` on {host} with its neighbours, then correct or delete the route {odd_routes}.
    report:
      label: unusual routes
    causes:
      circumstantial: [odd_routes]
    explains:
      - through: [isolation, timeouts]
        because: The route discards packets or sends them to the wrong next hop.

  - id: underlay.route.rp_filter
    asserts: The reverse path filter drops no traffic.
    subjects: facts.stack
    subject: {kind: host}
    skip_when: known(counters) and not known(delta)
    skip_reason: needs a second sample of the counters
    fails_when: >-
      (delta.reverse_path_drops > limit('underlay_stack_drops_per_s') * max(delta.seconds, 5)
      or (delta.reverse_path_drops > 1 and 2 * delta.reverse_path_drops >= delta.received_packets))
      and delta.reverse_path_drops >= limit('underlay_link_drop_fail_ratio') * delta.received_packets
      and counters.reverse_path_drops * max(delta.seconds, 5) < 3600 * delta.reverse_path_drops
    sample: {lost: delta.reverse_path_drops, total: delta.received_packets, minimum: "limit('underlay_loss_least')"}
    # A small share of the traffic, or drops that have gone on for over an hour, may be stray broadcasts: a cause only if something else fails.
    info_when: delta.reverse_path_drops > 2
    message: >-
      the reverse path filter (rp_filter) dropped {delta.reverse_path_drops} packets in {delta.seconds:.0f} s: the route back to their senders
      uses another interface
    remedy: >-
      Correct the routes, so that packets reach {host} on the interface that its replies leave by. If the asymmetric routing is intended, run
      `sysctl -w net.ipv4.conf.all.rp_filter=2` on {host} and make it permanent; this weakens the protection against forged addresses.
    report:
      note_clears: true
      label: reverse path drops
      breaks: [tunnels]
      rate: true
      proof:
        run: for sample in 1 2; do nstat -asz TcpExtIPReversePathFilter; sleep 5; done
        look_for: a counter that grows
    causes:
      circumstantial: [delta.reverse_path_drops]
    explains:
      - through: [packet_loss, isolation, timeouts]
        because: The host drops packets whose return route uses a different interface.

  - id: underlay.neigh.peers
    asserts: Next hops on the local link resolve.
    guide: [G04]
    subjects: fleet.neighbours
    subject: {kind: neighbour, name: address}
    none_reason: no host has peers or servers
    skip_when: not listed
    skip_reason: the neighbour table has no entry, so nothing was sent there recently
    suspects: {traffic: [tunnel, zookeeper, cassandra]}
    fails_when: state in ['failed', 'incomplete']
    keeps: [link, used_for]
    message: "{address} ({purpose:words}) does not answer ARP on {link}: {state}"
    remedy: Check that {address} is up and in the same VLAN as {link} on {host}. If it is behind a router, correct the route or netmask.
    report:
      label: ARP failures
      proof: {run: 'ip neigh show {name}', output: underlay.ip_neigh, line: '^{name} .*(FAILED|INCOMPLETE|PERMANENT)'}
      volatile: [state]
    causes:
      effect: true
      needs_network: true
      configured_in: the tunnel zone, the agents' list of servers or the routes
    explains:
      - checks: [underlay.ping.peer]
        join: pair
        because: The far end's MAC address is not resolved, so nothing can be sent to it.
      - checks: [nsdb.zookeeper.connect]
        join: pair
        because: The far end's MAC address is not resolved, so nothing can be sent to it.
        when: [{effect: result, in: [timeout, unreachable]}]
      - checks: [nsdb.cassandra.connect]
        join: pair
        because: The far end's MAC address is not resolved, so nothing can be sent to it.
        when: [{effect: result, in: [timeout, unreachable]}]

  - id: underlay.neigh.static
    asserts: Permanent ARP entries for next hops are up to date.
    subjects: fleet.neighbours
    subject: {kind: neighbour, name: address}
    none_reason: no host has peers or servers
    where: purpose == 'metadata' or not is_arp_off    # underlay.link.arp reports the rest
    skip_when: not listed and not is_arp_off
    skip_reason: the neighbour table has no entry
    # An entry may point to a proxy on purpose.
    info_when: known(actual_mac)
    # Nothing else tests the way of metadata's answers.
    fails_when: purpose == 'metadata' and (known(actual_mac) or is_arp_off)
    keeps: [link, purpose, used_for, vm_ports]
    message:
      - when: is_arp_off
        text: ARP is switched off on {link}, so packets for {address} go to the wrong hardware address
      - "the {state} ARP entry for {address} on {link} is out of date: that address is at {actual_mac}"
    remedy:
      - when: is_arp_off
        text: Run `ip link set {link} arp on` on {host}, and correct whatever switched it off.
      - Run `ip neigh del {address} dev {link}` on {host} to delete the entry, and remove it from whatever set it.
    report:
      label: outdated ARP entries
      breaks: {metadata: {purpose: [metadata]}}
      proof: {run: 'ip neigh show {name} nud all', output: underlay.ip_neigh, line: '^{name} .*(PERMANENT|NOARP)'}
    causes:
      circumstantial: [address, link]
    explains:
      # The kernel never refreshes a permanent entry.
      - checks: [underlay.ping.peer, overlay.tunnel.delivery, connectivity.tunnel.delivery, nsdb.zookeeper.connect, nsdb.cassandra.connect,
                 zookeeper.peer_ports]
        join: pair
        from_warning: true
        because: Packets are sent to the wrong hardware address.
        when: [{effect: result, in: [timeout, unreachable], or_missing: true}]

  - id: underlay.ping.peer
    asserts: Tunnel peers answer pings.
    guide: [G04, G23]
    subjects: fleet.tunnel_pairs
    subject: {kind: pair, name: to_address}
    suspects: {traffic: [tunnel]}
    none_reason: no host has a tunnel peer to probe
    skip_when: filtered == 'all'
    skip_reason: a firewall drops pings between the two hosts, which is not a fault
    # Other hosts' pings may have used up the peer's limit.
    fails_when: ping.loss_ratio >= 1 and not may_have_bad_path and not is_overruled and not (filtered == 'some' and other_path_answered)
    warns_when: ping.loss_ratio >= limit('underlay_ping_loss_warn_ratio') and not may_have_bad_path
    unknown_when: may_have_bad_path
    unknown_reason: ping gave no result
    keeps: [other_path_answered]
    message:
      - when: may_have_bad_path
        text: >-
          some hosts lose their pings while other packets cross the same routers, so ICMP may be limited, or one of several equal-cost paths
          may be dead
      - when: is_overruled
        text: pings are lost, but UDP gets through on many paths; {received} of {ping.sent} from {from_address} to {to_address} were answered
      - when: other_path_answered
        text: "{received} of {ping.sent} pings from {from_address} to {to_address} were answered, but another ping between the two was"
      - when: answers_arp
        text: "{received} of {ping.sent} pings from {from_address} to {to_address} were answered, although it answers ARP"
      - "{received} of {ping.sent} pings from {from_address} to {to_address} were answered"
    remedy:
      - when: may_have_bad_path
        text: run `ansible-playbook midonet.diagnostics.connectivity`, which tries many paths between each two hosts
      - when: is_overruled
        text: &limited_icmp Look for a rate limit or a filter for ICMP on the switches. It does not harm the VMs.
      - Find out whether {host} or {peer} also fails with its other peers, then check that host's interface, routes and firewall.
    report:
      label: pings lost
      rate: true
      needed_for: [tunnels]
      covered_by: [underlay.mtu.path]
      proof:
        run: ping -n -c 20 -i 0.2 -I {from_address} {to_address}
        output: underlay.ping
        section: '{name}'
        line: ' [1-9][\d.]*% packet loss|Frag needed|too long|is unreachable'
      tunnel_map: {fail: lost, pass: pinged}
      probes_peer: true
    causes:
      effect: true
      needs_network: true
      per_path: {is_overruled: [false]}
      shows_partition: {rank: 1, values: {status: [fail]}}
    explains:
      - checks: [overlay.tunnel.delivery]
        join: centre
        because: A host that loses all pings loses tunnel packets too.
      - checks: [overlay.tunnel.delivery]
        join: pair
        because: No traffic gets through between the two hosts, including tunnels.
      - checks: [zookeeper.peer_ports]
        join: pair
        because: Neither ICMP nor TCP passes between the two.
      - checks: [underlay.mtu.path]
        join: pair
        because: Even small packets are lost.
      - checks: [nsdb.zookeeper.connect, nsdb.cassandra.connect]
        join: pair
        because: Neither ICMP nor TCP passes between the two.
        when: [{effect: result, in: [timeout, unreachable]}]
      - checks: [nsdb.zookeeper.connect, nsdb.cassandra.connect]
        join: centre
        because: A host that cannot ping most of its peers cannot reach the servers either.
        when:
          - {cause: status, in: [fail]}
          - {effect: result, in: [timeout, unreachable], or_missing: true}
          - {failed: underlay.ping.peer, where: effect.host}

  - id: underlay.ping.quality
    asserts: Pings between tunnel peers show no unusual loss or delay.
    guide: [G04]
    subjects: fleet.tunnel_pairs
    subject: {kind: pair, name: to_address}
    suspects: {traffic: [tunnel]}
    none_reason: no host has a tunnel peer to probe
    skip_when: ping.loss_ratio >= 1 or both_ways_sent < limit('underlay_ping_quality_least_sent') or may_have_bad_path
    skip_reason: too few pings were sent or answered to measure loss, or ICMP may be limited
    fails_when: both_ways_loss_ratio >= limit('underlay_ping_quality_loss_ratio') and not is_overruled
    sample: {lost: both_ways_lost, total: both_ways_sent, minimum: "limit('underlay_ping_loss_least')"}
    warns_when: ping.rtt_avg_ms > limit('underlay_ping_slow_times') * usual_rtt_ms and ping.rtt_avg_ms > limit('underlay_ping_slow_ms')
    message:
      fail: "{both_ways_lost} of {both_ways_sent} packets between {from_address} and {to_address} were lost"
      warn: the round trip between {from_address} and {to_address} takes {ping.rtt_avg_ms:g} ms (usually {usual_rtt_ms:.1f} ms)
    remedy: >-
      Look for a cable, switch port or overloaded link that the affected paths share, and check its error counters. An ICMP rate limit has the
      same symptoms.
    report:
      label: slow or lossy paths
      caption: slow or lossy
      breaks: [tunnels]
      covered_by: [overlay.tunnel.delivery]
      rate: true
      proof:
        run: ping -n -q -c 100 -i 0.2 -I {from_address} {to_address}
        output: underlay.ping
        section: '{name}'
        line: ' [1-9][\d.]*% packet loss|Frag needed|too long|is unreachable'
      tunnel_map: {fail: slow, pass: pinged}
    causes:
      effect: true
      per_path: {status: [fail]}
    explains:
      - checks: [underlay.paths.delivery]
        join: pair
        because: The path probes take the same paths.
      - checks: [underlay.paths.delivery]
        join: centre
        because: When a host loses a few packets, pings and probes notice that on different paths.
        when: [{effect: loss, not_in: [all, whole_flows, large]}]
      - checks: [underlay.kernel.reassembly]
        join: pair
        because: A packet cannot be reassembled when one of its fragments is lost.
      - checks: [underlay.ping.server]
        join: pair
        because: A host that loses packets to tunnel peers also loses packets to servers.
      - checks: [underlay.ping.peer, underlay.mtu.path]
        join: pair
        because: A lossy path also loses probes.
        when: [{effect: status, in: [warn]}]
      - checks: [underlay.mtu.path]
        join: centre
        because: Only two full-size pings are sent, and a lossy path can lose both.
        when: [{effect: path_mtu, in: [0], or_missing: true}]    # no router has named a limit
      - checks: [overlay.tunnel.dropped, zookeeper.latency]
        join: pair
        because: Packet loss also affects tunnels, and retransmissions cause delays.
      - checks: [nsdb.events.expired]
        join: pair
        because: Packet loss also affects session heartbeats.
      - checks: [nsdb.zookeeper.session, underlay.ping.server]
        join: centre
        because: The host also loses packets to servers, including session heartbeats.
      - checks: [overlay.tunnel.delivery, connectivity.tunnel.delivery]
        join: centre
        because: A lossy path also loses tunnel packets.
        when: [{effect: arrived, in: [true]}]

  - id: underlay.ping.duplicates
    asserts: Each ping between tunnel peers is answered only once.
    subjects: fleet.tunnel_pairs
    subject: {kind: pair, name: to_address}
    none_reason: no host has a tunnel peer to probe
    skip_when: received == 0
    skip_reason: no ping was answered
    # A switch that has just lost an address floods one packet to all members of a bond. More copies than replies mean a loop.
    fails_when: ping.duplicates > 2 * received
    warns_when: ping.duplicates > 1
    unknown_reason: ping gave no result
    message: "{ping.sent} pings from {from_address} to {to_address} got {ping.duplicates} duplicate replies"
    remedy: >-
      Look for a loop between the switches, a second host with the address {to_address}, or a bond on {host} or {peer} whose mode does not match
      its switch ports.
    report:
      label: duplicated packets
      breaks: [tunnels]
      covered_by: [overlay.tunnel.delivery]
      rate: true
      proof:
        run: ping -n -c 20 -i 0.2 -I {from_address} {to_address}
        output: underlay.ping
        section: '{name}'
        line: duplicates
    causes:
      effect: true
      circumstantial: true

  - id: underlay.ping.server
    asserts: Pings to the ZooKeeper, Cassandra and API servers show no loss or long delays.
    guide: [G04]
    subjects: fleet.server_paths
    subject: {kind: pair, name: address}
    suspects: {traffic: [zookeeper, cassandra]}
    none_reason: no host uses a ZooKeeper, Cassandra or API server
    # Connections are checked elsewhere.
    skip_when: &filtered_pings ping.received == 0 or filtered != 'none' or may_have_bad_path
    skip_reason: &filtered_pings_reason a firewall or router may drop some or all pings, which is not a fault
    # Several clients ping each server, so a single lost packet needs no further sample.
    fails_when: lost > 1 and loss_ratio >= limit('underlay_ping_quality_loss_ratio') and not is_overruled
    sample: {lost: lost, total: ping.sent, minimum: "limit('underlay_ping_loss_least')"}
    warns_when: (is_overruled and lost >= limit('underlay_ping_loss_least')) or ping.rtt_avg_ms > limit('underlay_ping_server_slow_ms')
    message:
      fail: "{lost} of {ping.sent} pings to {address} were lost"
      warn:
        - when: is_overruled
          text: "{lost} of {ping.sent} pings to {address} were lost, but UDP gets through between the same racks"
        - pings to {address} take {ping.rtt_avg_ms:g} ms
    remedy:
      - when: is_overruled
        text: *limited_icmp
      - Find what the lossy paths have in common. If it is one host, check the error counters of its NIC and switch port, and its cable.
    report:
      label: lossy paths to servers
      caption: lossy path
      rate: true
      proof:
        run: ping -n -q -c 100 -i 0.2 {name}
        output: underlay.ping_servers
        section: '{name}'
        line: ' [1-9][\d.]*% packet loss|Frag needed|too long|is unreachable'
    causes:
      effect: true
      needs_network: true
      per_path: {status: [fail]}
    explains:
      - checks: [nsdb.zookeeper.connect, nsdb.cassandra.connect]
        join: pair
        because: Packet loss also affects new connections.
        when: [{effect: result, in: [timeout, unreachable]}]
      - checks: [zookeeper.peer_ports, nsdb.events.expired, zookeeper.latency]
        join: pair
        because: Lost packets must be retransmitted, which causes delays.
      - checks: [cassandra.ring, zookeeper.outstanding]
        join: centre
        because: Packets between the servers are lost, too.
      - checks: [nsdb.zookeeper.session]
        join: pair
        because: Packet loss also affects session heartbeats.
        when: [{member: zookeeper.process, where: cause.peer}]

  - id: underlay.mtu.server
    asserts: Full-size packets reach ZooKeeper, Cassandra and API servers wherever small ones do.
    guide: [G20]
    subjects: fleet.server_paths
    subject: {kind: pair, name: address}
    none_reason: no host uses a ZooKeeper, Cassandra or API server
    skip_when: *filtered_pings
    skip_reason: *filtered_pings_reason
    fails_when: ping.full_size_received == 0 and not is_overruled
    message: "{address} answered {ping.received} of {ping.sent} small pings, but none of {full_size_bytes} bytes"
    remedy: Compare the MTU of {host} and {peer} with the switches and routers between them. Until it is fixed, large replies from the server are lost.
    report:
      label: low MTU to servers
      caption: low MTU
      proof:
        run: ping -n -c 3 -M do -s {payload} {name}
        output: underlay.ping_servers
        line: ' [1-9][\d.]*% packet loss|Frag needed|too long|is unreachable'
        section: '{name}'
    causes:
      effect: true
      per_path: true

  - id: underlay.paths.delivery
    asserts: Datagrams to the tunnel port arrive on each of many paths through a routed underlay.
    subjects: fleet.probed_pairs
    subject: {kind: pair, name: to_address}
    suspects: {traffic: [tunnel]}
    skip_when: peer != '' and (not known(loss) or (loss != 'none' and standing != 'confirmed'))
    skip_reason: the peer got no probe, or their loss is not confirmed; the other checks of the paths say so
    fails_when: loss != 'none'
    keeps: [arrived, other_path_answered, loss_ratio, tolerable_loss_ratio]
    message:
      - when: loss == 'all'
        text: "no datagram gets through between {host} and {peer} on udp/{udp_port}, on any of {flows} flows"
      - when: loss == 'whole_flows'
        text: "{lossy_flows} of {flows} flows from {host} to {peer} lose all their packets, so some connections fail"
      - when: loss == 'large'
        text: "{lossy_flows} of {flows} flows from {host} to {peer} lose their {size_bytes}-byte packets, while small ones get through"
      - "flows from {host} to {peer} lose {loss_ratio:.0%} of their packets"
    remedy:
      - when: loss == 'all'
        text: Look for a lost route, or a rule that drops udp/{udp_port}, on {host}, on {peer} and on the switches between them.
      - when: loss == 'large'
        text: Find the interface between {host} and {peer} that does not pass {size_bytes} bytes, and raise its MTU.
      - Check the error counters of the cables and switch ports that the affected paths share.
    report:
      label: path probes lost
      caption: packets lost
      breaks: [tunnels]
      proof:
        run: &trace_the_flow traceroute -nU -p {udp_port} -s {from_address} --sport={source_port} -m 5 -q 1 {to_address}
        run_for: &by_loss
          loss:
            large: traceroute -FnU -p {udp_port} -s {from_address} --sport={source_port} -m 5 -q 1 {to_address} {size_bytes}
            scattered: &count_at_both_ends
              # Only the sender has the source address, so traceroute ends at once on the receiver.
              run: >-
                timeout 15 tcpdump -pni any -w /dev/null src {from_address} and udp src port {source_port} & sleep 3;
                seq 100 | xargs -I@ traceroute -nU -p {udp_port} -s {from_address} --sport={source_port} -f 64 -m 64 -q 10 -w 0.002
                {to_address} 1400 >/dev/null 2>&1; wait
              look_for: fewer packets captured on {receiver} than on {sender}, which sends 1000. Each bond or VLAN counts them once more
              hosts: [sender, receiver]
            # The peer never answers a trace, so one that is dropped by the last router looks like one that arrives.
            all: *count_at_both_ends
        look_for: &its_routers the routers of this very flow, up to where it is dropped. The peer itself never answers
        output: underlay.path_probes
        line: '^flow {to_address} port {source_port} '
      tunnel_map: {fail: lost, pass: pinged}
    causes:
      effect: true
      explained_like: [overlay.tunnel.delivery]
      needs_network: true
      per_path: {loss: [whole_flows, large]}
      shows_partition: {rank: 2, values: {status: [fail], arrived: [false]}}

  - id: underlay.paths.fabric
    asserts: No switch, link or uplink of a routed underlay loses the datagrams that cross it.
    subjects: fleet.fabric_parts
    subject: {kind: object, name: name}
    fails_when: loss != 'none' and standing == 'confirmed'
    warns_when: standing in ['passed', 'policed', 'filtered']
    unknown_when: standing != 'confirmed'
    keeps: [vm_ports, tolerable_loss_ratio]
    message:
      - when: standing == 'passed'
        text: "{name} lost path probes, but that has passed; a few seconds later, all arrived"
      - when: standing == 'policed'
        text: "a policer is likely in {name}: bursts of path probes to udp/{udp_port} are lost, while slow ones arrive"
      - when: standing == 'filtered'
        text: "a policer or filter is likely in {name}: path probes to udp/{udp_port} are lost, while the tunnels' own packets arrive"
      - when: standing == 'unconfirmed'
        text: "{name} lost path probes on {flows_ratio:.0%} of the flows, which neither a repetition nor other packets have confirmed or cleared"
      - when: standing == 'disputed'
        text: "{name} loses path probes, but the tunnels' counters show no loss, so a filter may drop only the probes"
      - when: standing == 'other_zone'
        text: "{name} loses path probes in the tunnel zone {tunnel_zone}, but no flow shows whether the hosts use that zone"
      - when: loss == 'all' and part == 'racks'
        text: "{name} is lost: in at least one direction, no datagram to udp/{udp_port} gets through"
      - when: loss == 'all'
        text: "{name} passes no datagram to udp/{udp_port}, so tunnels to other racks fail; that holds in at least one direction"
      - when: loss == 'whole_flows' and part in ['racks', 'rack', 'network']
        text: "{name} drops all packets of {flows_ratio:.0%} of the flows, so some connections fail; no single part stands out"
      - when: loss == 'whole_flows'
        text: "{name} drops all packets of some flows, so some connections fail; {flows} probed flows show it"
      - when: loss == 'large'
        text: "{name} drops {size_bytes}-byte packets, so some connections stall; small ones pass, as {flows} probed flows show"
      - when: flows_ratio >= 0.9
        text: "{name} loses {loss_ratio:.0%} of the packets on all paths; {flows} probed flows show it"
      - when: not known(tolerable_loss_ratio)
        text: "{name} loses {loss_ratio:.0%} of the packets of some flows, so some connections stall; {flows} probed flows show it"
      - "{name} loses {loss_ratio:.0%} of the packets of some flows, so some connections are slow; {flows} probed flows show it"
    remedy:
      - when: standing == 'passed'
        text: Look in the logs of the switches for a link or a route that changed during this run.
      - when: standing in ['policed', 'filtered']
        text: Check whether the switches or firewalls limit or filter udp/{udp_port}. The VMs need no change if their tunnels are exempt.
      - when: standing != 'confirmed'
        text: run `ansible-playbook midonet.diagnostics.connectivity`, which sends test packets through the tunnels themselves
      - when: loss == 'all' and part in ['racks', 'network']
        text: Look for a missing or discarding route, or a filter that drops udp/{udp_port}, on the routers between those racks.
      - when: loss == 'all'
        text: Check the routes and uplinks of {name}, and look for a filter there that drops udp/{udp_port}.
      - when: loss == 'large' and part in ['racks', 'rack', 'network']
        text: Find the link in {name} that does not pass {size_bytes} bytes, and raise its MTU at both ends.
      - when: loss == 'large'
        text: Raise the MTU of {name} to {size_bytes} or more, at both ends of each cable.
      - when: ends_at_leaf
        text: >-
          Check {name} for a filter that drops udp/{udp_port}, and the counters of its links to the spines, with each member of a port
          channel. The flows end before a spine answers, so their trace cannot name the link.
      - when: part in ['racks', 'rack', 'network']
        text: >-
          On {leaves}, compare the counters of packets, errors and queue drops of the links to the spines. A link or a spine that differs
          from the others is the likely fault.
      - when: loss == 'scattered'
        text: >-
          First read the counters of errors and queue drops on the ports of {name}. Errors point to a cable or a transceiver. Queue drops
          mean congestion, which needs more capacity or less load.
      - when: part == 'switch' and is_redundant
        text: >-
          Check the forwarding table and error counters of {name}, and look for a filter that drops udp/{udp_port}. If the other switches
          can carry its traffic, drain it meanwhile.
      - when: is_redundant
        text: Take {name} out of service, and check the cable and the counters at both ends. If it is a port channel, compare its members.
      - Check the forwarding table of {name}, and the counters of each link.
    report:
      label: faults in the fabric
      caption: packets lost
      needed_for: [tunnels]
      breaks: {tunnels: {}, outside: {has_gateway: [true]}}
      proof: {run: *trace_the_flow, run_for: *by_loss, look_for: *its_routers, hosts: [sender]}
      picture: fabric
    causes:
      other_hosts: hosts
      sums_up: underlay.paths.delivery
    explains:
      - checks: [underlay.paths.delivery, overlay.tunnel.delivery, overlay.tunnel.large, connectivity.tunnel.delivery, underlay.ping.peer,
                 underlay.ping.quality, underlay.ping.server, underlay.mtu.path, underlay.mtu.server]
        join: pair
        because: Some of the traffic between the two hosts crosses it.
      - checks: [nsdb.zookeeper.connect, nsdb.cassandra.connect]
        join: pair
        because: Connections to the servers cross it too.
        when: [{effect: result, in: [timeout, unreachable], or_missing: true}]
      - through: [timeouts]
        because: A session ends if its connection takes the bad path.
        when: [&loses_connections {cause: loss, in: [all, whole_flows, large]}]
      - checks: [zookeeper.latency, zookeeper.outstanding]
        join: all
        because: Every write waits for the servers beyond it.
        when: [{cause: has_zookeeper, in: [true]}]
      - checks: [zookeeper.mode]
        join: pair
        because: A server stops serving if its connection to the leader takes the bad path.
        when: [*loses_connections, {effect: serving, in: [false]}]
      - checks: [underlay.time.sources]
        join: pair
        because: Requests to the time servers cross it too.
        when: [*loses_connections]

  - id: underlay.paths.tested
    asserts: The path probes have tested the uplinks of all hosts.
    subjects: fleet.probe_coverage
    subject: {kind: object, name: name}
    info_when: len(untested_hosts) > 0 or len(unprobed_racks) > 0 or gre_pairs > 0
    keeps: [unprobed_racks]
    message:
      - when: len(unprobed_racks) > 0 and known(closed_port)
        text: the paths between some racks were not probed, because nothing arrives on udp/{closed_port}
      - when: len(unprobed_racks) > 0 and len(unable_hosts) > 0
        text: the paths between some racks were not probed, because that needs Python and root; {unable_hosts} lack either
      - when: len(unprobed_racks) > 0
        text: the paths between some racks were not probed in the tunnel zone {name}
      - when: gre_pairs > 0
        text: GRE has no ports, so the paths that the tunnels of {gre_pairs} pairs of hosts take were not probed; UDP was sent instead
      - the path probes tested the switches, but not the uplinks of {untested_hosts}
    remedy:
      - when: known(closed_port)
        text: Open udp/{closed_port} between the agents' hosts, or run `ansible-playbook midonet.diagnostics.connectivity`.
      - Run `ansible-playbook midonet.diagnostics.connectivity`, which sends test packets through the tunnels of every host.
    report:
      label: paths not probed
      needed_for: [tunnels]
      breaks: []

  - id: underlay.firewall.ports
    asserts: The firewall allows the traffic that the host's roles need, in both directions.
    guide: [G05]
    subjects: fleet.firewall_ports
    subject: {kind: service, name: service, key: key}
    fails_when: >-
      verdict in ['drop', 'reject', 'redirect'] or (known(new_packets) and (new_packets >= limit('underlay_link_drop_least')
      or (known(passed) and new_packets > 0 and new_packets >= (new_packets + passed) * limit('underlay_link_drop_fail_ratio'))))
    keeps: [length, vm_ports]
    sample: {lost: new_packets, total: new_packets + passed, minimum: "limit('underlay_loss_least')"}
    warns_when: >-
      (is_uncleared and not is_aimed) or (is_aimed and service == 'tunnel' and known(packets) and packets >= limit('underlay_link_drop_least')
      and (not known(new_packets) or (known(passed) and passed == 0)))
    # Half of all rule sets have something that no record tells, as the members of an ipset. When traffic fails, it is measured.
    info_when: verdict == 'undecidable'
    message:
      fail:
        - when: is_reply and verdict != 'undecidable'
          text: "the firewall stops the answers to {key} ({service:words}): {rule}"
        - when: known(length) and verdict != 'undecidable'
          text: "the firewall stops packets of {key} ({service:words}) with a length such as {length} bytes: {rule}"
        - when: verdict == 'redirect'
          text: "the firewall sends {key} ({service:words}) elsewhere: {rule}"
        - when: verdict == 'drop'
          text: "the firewall drops {key} ({service:words}): {rule}"
        - when: verdict == 'undecidable'
          text: "the firewall stops some packets of {key} ({service:words}): {rule}; it stopped {new_packets} packets during this run"
        - "the firewall rejects {key} ({service:words}): {rule}"
      warn:
        - when: is_uncleared and not is_aimed
          text: "the firewall may block {key} ({service:words}); the rules are not conclusive, and none was seen to pass: {rule}"
        - "the firewall has stopped {packets} packets of {key} ({service:words}) since its counters were reset, and may or may not still do so: {rule}"
      info: "the firewall may block {key} ({service:words}), but the rules alone are not conclusive: {rule}"
    remedy:
      - when: has_placeholder
        text: >-
          Allow {key} on {host} with `{accept_command:remedy}`, and make sure that the rule is permanent. Fill in the ADDRESSES of its
          peers first{peers_gap:aside}. Don't disable the firewall.
      - when: peers_gap != '' and is_permanent
        text: >-
          Run `{accept_command:remedy}` on {host} to allow {key} now and permanently. Add any peer that it lacks: {peers_gap}. Don't
          disable the firewall.
      - when: peers_gap != ''
        text: >-
          Run `{accept_command:remedy}` on {host} to allow {key} ahead of that rule, then make it permanent. Add any peer that it lacks:
          {peers_gap}. Don't disable the firewall.
      - when: is_permanent
        text: Run `{accept_command:remedy}` on {host} to allow {key} now and permanently. Don't disable the firewall.
      - Run `{accept_command:remedy}` on {host} to allow {key} ahead of that rule, then make it permanent. Don't disable the firewall.
      - when: is_reply
        text: Allow the answers to {key} ahead of that rule on {host}, then make it permanent. Don't disable the firewall.
      - Allow {key} for the cloud's own hosts ahead of that rule on {host}, then make it permanent. Don't disable the firewall.
    report:
      label: blocked ports
      caption: blocked by the firewall
      breaks: {tunnels: {service: [tunnel]}, metadata: {service: [metadata, nova]}, connections: {service: [minion]}, vteps: {service: [vtep]}}
      proof:
        run: iptables-save -c; iptables-legacy-save -c 2>/dev/null; nft list ruleset 2>/dev/null || true
        look_for: the rule that is quoted above; its counter grows, if it has one
        output: underlay.firewall
        line: '{listed_rule}'
    causes:
      predicted: true
    explains:
      - checks: [overlay.tunnel.delivery, overlay.tunnel.large]
        join: pair
        because: A firewall rule blocks tunnels.
        when: [&of_tunnel {cause: service, in: [tunnel]}]
      - checks: [underlay.mtu.path]
        join: pair
        because: A firewall rule blocks long packets.
        when: [*of_tunnel, {cause: length, at_least: 1}]
      - through: [refused_sends]
        because: The agent drops each new connection whose state it cannot send to its minion.
        when: [{cause: service, in: [minion]}]
      - checks: [nsdb.zookeeper.connect, nsdb.cassandra.connect]
        join: pair
        because: A firewall rule blocks this port.
        when:
          - {match: port}
          - {effect: result, in: [refused, timeout, unreachable]}
          - {cause: protocol, in: [tcp, all]}
      - checks: [agent.metadata.nova]
        join: same
        because: A firewall rule blocks the connections to Nova.
        when: [{cause: service, in: [nova]}, {cause: outgoing, in: [true]}]
      - checks: [agent.metadata.nova]
        join: all
        because: A firewall rule blocks the port of Nova's metadata API.
        when: [{cause: service, in: [nova]}, {cause: outgoing, in: [false]}, {match: port}]
      - checks: [cassandra.ring]
        join: all
        because: A firewall rule blocks the gossip port.
        when: [{any: [{cause: port, in: [7000, 7001]}, {cause: service, in: [cassandra_gossip]}]}]
      - checks: [api.http]
        join: pair
        because: A firewall rule blocks the API port.
        when: [{cause: port, in: [8080, 8181]}]
      - checks: [underlay.ping.peer]
        join: pair
        because: A firewall rule blocks ICMP.
        when: [{cause: protocol, in: [icmp, all]}]
      - checks: [overlay.tunnel.traffic]
        join: pair
        because: A firewall rule blocks tunnels.
        when: [*of_tunnel]
      # The kernel counts packets that its own firewall drops on the tunnel port.
      - checks: [overlay.tunnel.dropped, overlay.tunnel.errors]
        join: same
        because: A firewall rule blocks outgoing tunnel packets.
        when: [*of_tunnel]
      - checks: [underlay.time.sources]
        join: pair
        because: A firewall rule blocks NTP.
        when: [{cause: port, in: [123]}]
      # Direct, because zookeeper.peer_ports is not checked if no voter can reach another.
      - checks: [zookeeper.mode, zookeeper.quorum]
        join: same
        because: A firewall rule blocks the election and replication ports.
        when: [{cause: port, in: [2888, 3888]}]
      - checks: [zookeeper.peer_ports]
        join: pair
        because: A firewall rule blocks the election port.
        when: [{cause: port, in: [3888]}]

  - id: underlay.ipsec.policy
    asserts: No IPsec policy blocks tunnel packets, or protects them at one end only.
    subjects: fleet.tunnel_policies
    subject: {kind: host}
    none_reason: IPsec policies were not collected from any agent host
    fails_when: len(blocked) > 0
    # The other end of the IPsec tunnel may be a router in between.
    info_when: len(one_sided) > 0
    message:
      fail: an IPsec policy on {host} blocks tunnel packets between it and {blocked}
      info: an IPsec policy on {host} applies to its tunnels with {one_sided}, which have no such policy
    remedy: >-
      Find the policy with `ip xfrm policy` on {host}, and the IPsec service that installs it. Exclude the tunnel addresses from it, or set up
      IPsec at both ends.
    report:
      note_clears: true
      label: IPsec policies on tunnels
      breaks: [tunnels]
      proof: {run: ip xfrm policy, output: underlay.ipsec}
    causes:
      circumstantial: [host]
    explains:
      - through: [isolation, timeouts]
        because: The kernel discards packets that do not meet its IPsec policy.
      - checks: [overlay.tunnel.errors, overlay.tunnel.dropped, overlay.tunnel.traffic]
        join: same
        from_warning: true
        because: The kernel does not send tunnel packets that do not meet its IPsec policy.
      - checks: [underlay.packets.discarded]
        join: same
        from_warning: true
        because: The kernel counts the packets that do not meet its IPsec policy.
        when: [{effect: place, in: [ipsec]}]

  - id: underlay.access.selinux
    asserts: SELinux has logged no recent denials for the cloud's services.
    guide: [G07]
    subjects: fleet.access_control
    subject: {kind: host}
    where: system == 'selinux'
    fails_when: log_read and len(refused) > 0 and len(programs) > 0
    warns_when: len(noted) > 0
    message:
      fail: SELinux denies {refused}
      warn: SELinux is permissive here and would deny {noted}
    remedy: >-
      Review the denials with `ausearch -m AVC -ts recent` on {host} and allow what the program needs (audit2allow, or restorecon for a mislabelled
      file). Don't disable SELinux.
    report:
      label: SELinux denials
      proof:
        run: 'grep -h avc:.*denied /var/log/audit/audit.log | tail -n 10'
        look_for: recent denials
        output: underlay.security
        line: 'avc: +denied|apparmor="(DENIED|ALLOWED)"'
    causes:
      conclusive: true
    explains:
      - checks: [bgp.process, bgp.namespace]
        join: same
        because: A routing daemon was denied access that it needs.
        when:
          # An unreadable log says nothing about what runs on the host.
          - {cause: log_read, in: [true]}
          - {cause: programs, contains_any: [bgp]}
      - checks: [vm.tap.up, vm.tap.datapath]
        join: same
        because: A VM was denied access to its interface.
        when:
          - {cause: log_read, in: [true]}
          - {cause: programs, contains_any: [vm]}
      - checks: [vm.guest.state]
        join: same
        because: A VM was denied access to its interface.
        when:
          - {cause: log_read, in: [true]}
          - {cause: programs, contains_any: [vm]}
          - {effect: condition, in: [failed, refused, cut_off, not_attached]}
      - checks: [agent.process.midolman]
        join: same
        because: The agent was denied access that it needs.
        when:
          - {cause: log_read, in: [true]}
          - {cause: programs, contains_any: [agent]}
      - checks: [zookeeper.process]
        join: same
        because: ZooKeeper was denied access that it needs.
        when:
          - {cause: log_read, in: [true]}
          - {cause: programs, contains_any: [zookeeper]}
      - checks: [cassandra.process]
        join: same
        because: Cassandra was denied access that it needs.
        when:
          - {cause: log_read, in: [true]}
          - {cause: programs, contains_any: [cassandra]}
      - checks: [agent.log.files]
        join: same
        because: The agent was denied access that it needs.
        when: [{cause: programs, contains_any: [agent]}]

  - id: underlay.access.apparmor
    asserts: AppArmor has logged no recent denials for the cloud's services.
    guide: [G07]
    subjects: fleet.access_control
    subject: {kind: host}
    where: system == 'apparmor'
    fails_when: log_read and len(refused) > 0 and len(programs) > 0
    warns_when: len(noted) > 0
    message:
      fail: AppArmor denies {refused}
      warn: an AppArmor profile in complain mode would deny {noted}
    remedy: >-
      Allow what the program needs in its profile on {host} (/etc/apparmor.d, then apparmor_parser -r). A VM's tap must be listed in its libvirt
      profile. Don't disable AppArmor.
    report:
      label: AppArmor denials
      proof:
        run: dmesg -T | grep apparmor= | tail -n 10
        look_for: recent denials
        output: underlay.kernel_log
        line: 'avc: +denied|apparmor="(DENIED|ALLOWED)"'
    causes:
      conclusive: true
    explains:
      - checks: [bgp.process]
        join: same
        because: A routing daemon was denied access that it needs.
        when:
          - {cause: log_read, in: [true]}
          - {cause: programs, contains_any: [bgp]}
      - checks: [vm.tap.up]
        join: same
        because: A VM was denied access to its interface.
        when:
          - {cause: log_read, in: [true]}
          - {cause: programs, contains_any: [vm]}
      - checks: [vm.guest.state]
        join: same
        because: A VM was denied access to its interface.
        when:
          - {cause: log_read, in: [true]}
          - {cause: programs, contains_any: [vm]}
          - {effect: condition, in: [failed, refused, cut_off, not_attached]}
      - checks: [agent.process.midolman]
        join: same
        because: The agent was denied access that it needs.
        when:
          - {cause: log_read, in: [true]}
          - {cause: programs, contains_any: [agent]}
      - checks: [zookeeper.process]
        join: same
        because: ZooKeeper was denied access that it needs.
        when:
          - {cause: log_read, in: [true]}
          - {cause: programs, contains_any: [zookeeper]}
      - checks: [cassandra.process]
        join: same
        because: Cassandra was denied access that it needs.
        when:
          - {cause: log_read, in: [true]}
          - {cause: programs, contains_any: [cassandra]}

  - id: underlay.kernel.ovs_loaded
    asserts: The kernel has the Open vSwitch datapath.
    guide: [G10]
    groups: [compute, gateway]
    subjects: facts.kernel
    subject: {kind: host}
    fails_when: not ovs_loaded and not ovs_built_in
    message: the openvswitch module is not loaded
    remedy: Run `modprobe openvswitch` on {host} and list the module in /etc/modules-load.d. If it won't load, see underlay.kernel.ovs_matches.
    report:
      label: module not loaded
      breaks: [tunnels, connections, outside, dhcp, metadata]
      proof: {run: grep openvswitch /proc/modules || echo not loaded, output: underlay.kernel_modules}
    causes:
      conclusive: true
      ruled_out_by: [overlay.datapath.exists]
    explains:
      - checks: [overlay.datapath.exists, agent.process.uptime, agent.process.midolman]
        join: same
        because: Without the module there is no datapath, and the agent exits when it cannot open one.

  - id: underlay.kernel.ovs_matches
    asserts: The Open vSwitch module on disk matches the running kernel.
    guide: [G09]
    groups: [compute, gateway]
    subjects: facts.kernel
    subject: {kind: host}
    # Built into the kernel counts as a match.
    fails_when: not ovs_matches_running
    message:
      - the openvswitch module was not built for the running kernel {facts.host.kernel}; it is {ovs_file}
      - there is no openvswitch module for the running kernel {facts.host.kernel}
    remedy: Install the module for the running kernel on {host} (the kernel's modules package, or DKMS with headers), or boot the kernel it was built for.
    report:
      label: wrong kernel module
      proof: {run: uname -r; modinfo -F vermagic openvswitch, output: underlay.kernel_modules, line: ^vermagic|not found}
    causes:
      conclusive: true
      ruled_out_by: [overlay.datapath.exists, underlay.kernel.ovs_loaded]
      settings: [facts.host.kernel]
    explains:
      - checks: [underlay.kernel.ovs_loaded]
        join: same
        because: A module that was built for another kernel cannot be loaded.

  - id: underlay.port.conflict
    asserts: No other program or device holds a TCP or UDP port that the agent needs.
    subjects: fleet.held_ports
    subject: {kind: service, name: number}
    none_reason: the run has no agent host
    fails_when: is_held and any(part != 'flow_state' for part in stops)
    warns_when: is_held
    keeps: [stops]
    message:
      fail:
        - "the device {device} on {host} holds {number}, which the agent needs for {needed_for}"
        - "{program} on {host} holds {number}, which the agent needs for {needed_for}"
        - "the kernel of {host} holds {number} for something else, and the agent needs it for {needed_for}"
      warn:
        - "the device {device} on {host} holds {number}, so connections do not survive a restart of the agent or a migration"
        - "{program} on {host} holds {number}, so connections do not survive a restart of the agent or a migration"
    remedy:
      - when: "'datapath' in stops"
        text: >-
          Run `ip link del {device}` on {host}, which interrupts whatever uses it, and give it another port in the program that made it. The
          agent then finishes starting by itself. If the device must stay, set {setting} to a free port with mn-conf, and restart the agent.
      - when: "'datapath' in stops"
        text: >-
          Run `ip link del {device}` on {host}, which interrupts whatever uses it, and give it another port in the program that made it. The
          agent then finishes starting by itself.
      - Give {device} on {host} another port. Then restart the agent, which interrupts VM traffic.
      - when: "'datapath' in stops"
        text: Stop {program} on {host}, or move it off {number}. The agent then finishes starting by itself.
      - when: "'agent' in stops"
        text: Stop {program} on {host}, or move it off {number}. Then run `service midolman start`.
      - Stop {program} on {host}, or move it off {number}. Then restart the agent, which interrupts VM traffic.
      - >-
        Look on {host} for a tunnel on {number}: in other network namespaces (`ip -all netns exec ip -d link show`), or of WireGuard or FOU.
        Move it to another port. The agent then finishes starting by itself.
    unknown_reason: the owners of the host's ports are unknown
    report:
      label: port conflicts
      caption: port conflict
      covered_by: [overlay.datapath.base_ports]
      breaks:
        tunnels: &whole_agent {stops: [datapath, agent]}
        connections: *whole_agent
        outside: *whole_agent
        dhcp: *whole_agent
        metadata: {stops: [datapath, agent, metadata]}
      proof: {run: 'ss -lntup; ip -d link show | grep -B 2 dstport', look_for: 'the holder of {name}', output: underlay.sockets}
    explains:
      - checks: [overlay.datapath.base_ports, overlay.datapath.bound_ports, agent.process.started]
        join: same
        because: The agent plugs no interface until it has made all its tunnel ports.
        when: [&no_tunnel_port {cause: stops, contains_any: [datapath]}]
      - checks: [overlay.tunnel.delivery]
        join: centre
        because: The agent handles no tunnel packets until it has made all its tunnel ports.
        when: [*no_tunnel_port]
      - through: [idle_agent]
        from_warning: false
        because: The agent plugs no test port until it has made all its tunnel ports.
        when: [*no_tunnel_port]
      - checks: [agent.process.uptime, agent.process.midolman]
        join: same
        because: The agent exits if it cannot open that port.
        when: [{cause: stops, contains_any: [agent]}]
      - checks: [agent.metadata.proxy, agent.metadata.requests]
        join: same
        because: The metadata proxy cannot open its port.
        when: [{cause: stops, contains_any: [metadata]}]

  - id: underlay.conflict.ovs_vswitchd
    asserts: Interfaces bound to virtual ports are not attached to another bridge.
    guide: [G10]
    subjects: fleet.bindings
    subject: {kind: port, name: interface, key: key}
    none_reason: no virtual port is bound to a host of the run
    skip_when: not link_exists
    skip_reason: the interface does not exist
    fails_when: taken_by != ''
    message: "{interface} is bound to virtual port {key}, but is attached to {taken_by}"
    remedy: >-
      Stop the program that attached it on {host} (often a Neutron Open vSwitch or Linux bridge agent, or libvirt). Then detach it from {taken_by},
      with ovs-vsctl del-port or ip link set {interface} nomaster. This interrupts any traffic that it carries there.
    report:
      label: interfaces in other bridges
      caption: in another bridge
      breaks: [tunnels, connections, outside, dhcp, metadata]
      proof: {run: 'ip -s link show {name}', output: underlay.ip_link, line: '^\d+: {name}[:@]'}
    explains:
      - checks: [overlay.datapath.bound_ports, vm.tap.datapath]
        join: same
        because: An interface that is attached to another bridge cannot join the datapath.
        when: [{match: interface}]
      - checks: [agent.bindings.port_active]
        join: port
        because: An interface that is attached to another bridge cannot join the datapath.

  - id: underlay.conflict.datapath
    asserts: ovs-vswitchd has not deleted the agent's datapath.
    guide: [G10]
    groups: [compute, gateway]
    subjects: facts.datapath
    subject: {kind: host}
    # It can run beside the agent for years, if it got its first bridge before the agent started.
    fails_when: not exists and facts.agent.running and any(process.program == 'ovs_vswitchd' for process in facts.processes)
    message: >-
      the datapath of the running agent is gone, and ovs-vswitchd is running on {host}; with its first bridge it deletes all datapaths but its own
    remedy: >-
      Stop and disable Open vSwitch's service on {host}, unless the host's own network needs it; then it must always start before the agent. Then
      run `service midolman restart`. This interrupts nothing more: without a datapath, no VM of {host} has traffic.
    report:
      label: datapaths deleted by Open vSwitch
      caption: datapath deleted by Open vSwitch
      breaks: [tunnels, connections, outside, dhcp, metadata]
      proof: {run: pgrep -a ovs-vswitchd, output: agent.processes, line: ovs-vswitchd}
    causes:
      circumstantial: true
    explains:
      # Recorded with Open vSwitch 3.1 on Linux 6.1.
      - checks: [overlay.datapath.exists, underlay.conflict.ovs_vswitchd]
        join: same
        because: Open vSwitch deletes the kernel datapaths that it does not know.

  - id: underlay.kernel.messages
    asserts: The kernel log shows no recent out-of-memory kills or other problems.
    guide: [G01]
    subjects: fleet.kernel_troubles
    subject: {kind: host}
    fails_when: log_read and (still_down or len(losses) > 0)
    warns_when: serious or len(programs) > 0
    info_when: len(signatures) > 0
    keeps: [programs, signatures]
    message:
      fail:
        - when: still_down
          text: memory ran out, and the kernel killed {killed}
        - the host loses packets, and the kernel keeps logging {losses}
      warn:
        - when: len(killed) > 0 and len(troubles) > 0
          text: "the kernel killed {killed} for lack of memory, and reports: {troubles}"
        - when: len(killed) > 0
          text: the kernel killed {killed} for lack of memory
        - "the kernel reports: {troubles}"
      info: "the kernel reports: {troubles}"
    remedy:
      fail:
        - when: still_down
          text: Find what uses the memory on {host} with `ps aux --sort=-rss`. Shrink VMs, heaps or caches, then restart what was killed.
        - when: "'neighbour_table_full' in signatures"
          text: Raise net.ipv4.neigh.default.gc_thresh1 to gc_thresh3 on {host}.
        - Read `dmesg -T` on {host} from where the message first appears. If it names a card, update its driver and firmware.
      warn: Read `dmesg -T` on {host}.
      info: Read `dmesg -T` on {host}.
    report:
      note_clears: true
      label: kernel errors
      covered_by: [underlay.packets.discarded, underlay.link.errors]    # the kernel also counts the packets that it loses
      breaks: {tunnels: {signatures: [netdev_watchdog, card_failed, soft_lockup, neighbour_table_full]}}
      proof: {run: dmesg -T | tail -n 50, output: underlay.kernel_log, line: Killed process|table full|I/O error|Unit Hang|WATCHDOG|lockup|overflow}
    causes:
      circumstantial: [troubles]
    explains:
      - checks: [agent.process.uptime]
        join: same
        from_warning: true
        because: The agent was killed for lack of memory, and its watchdog restarted it.
        when:
          - {cause: log_read, in: [true]}
          - {cause: programs, contains_any: [agent]}
      - checks: [agent.process.midolman]
        join: same
        because: The agent was killed for lack of memory.
        when:
          - {cause: log_read, in: [true]}
          - {cause: programs, contains_any: [agent]}
      - checks: [zookeeper.process]
        join: same
        because: ZooKeeper was killed for lack of memory.
        when:
          - {cause: log_read, in: [true]}
          - {cause: programs, contains_any: [zookeeper]}
      - checks: [cassandra.process]
        join: same
        because: Cassandra was killed for lack of memory.
        when:
          - {cause: log_read, in: [true]}
          - {cause: programs, contains_any: [cassandra]}
      - checks: [bgp.process]
        join: same
        because: A routing daemon was killed for lack of memory.
        when:
          - {cause: log_read, in: [true]}
          - {cause: programs, contains_any: [bgp]}
      - checks: [api.process]
        join: same
        because: The API server was killed for lack of memory.
        when:
          - {cause: log_read, in: [true]}
          - {cause: programs, contains_any: [api]}
      - checks: [vm.tap.up]
        join: same
        because: A VM was killed for lack of memory.
        when:
          - {cause: log_read, in: [true]}
          - {cause: programs, contains_any: [vm]}
      - checks: [vm.guest.state]
        join: same
        because: A VM was killed for lack of memory.
        when:
          - {cause: log_read, in: [true]}
          - {cause: programs, contains_any: [vm]}
          - {effect: condition, in: [crashed, stale]}
      - through: [packet_loss, isolation, timeouts]
        because: The kernel is out of resources, or a CPU or NIC is stuck, so the host drops packets.
        when:
          - {cause: log_read, in: [true]}
          - cause: signatures
            contains_any: [conntrack_full, neighbour_table_full, netdev_watchdog, allocation_failed, soft_lockup, card_failed]
      - through: [stall, timeouts, lost_keepalives, no_local_answer]
        because: A service stalls while the kernel or a disk is stuck.
        when: [{cause: signatures, contains_any: [soft_lockup, hung_task, disk_error]}]
      - checks: [underlay.link.carrier, underlay.link.flaps, underlay.link.bond, underlay.link.errors, underlay.link.drops]
        join: same
        from_warning: true
        because: The driver stops or resets a card that fails.
        when: [{cause: signatures, contains_any: [card_failed, netdev_watchdog]}]
      - checks: [nsdb.zookeeper.connect, nsdb.cassandra.connect]
        join: server
        from_warning: true
        because: A server drops new connections while its listen queue is full.
        when:
          - {cause: signatures, contains_any: [syn_flood]}
          - {effect: result, in: [timeout]}
      # ixgbe and i40e accept only the modules that they know.
      - checks: [underlay.link.carrier, underlay.link.bond, underlay.addr.tunnel_ip]
        join: same
        from_warning: true
        because: A port whose transceiver is rejected has no link, or does not appear at all.
        when: [{cause: signatures, contains_any: [transceiver_rejected]}]
      - checks: [bgp.process]
        join: same
        from_warning: true
        because: The routing daemon crashed.
        when: [{cause: signatures, contains_any: [bgp_crashed]}]
      - checks: [agent.process.midolman, agent.process.uptime]
        join: same
        from_warning: true
        because: The agent crashed.
        when: [{cause: signatures, contains_any: [agent_crashed]}]
      - checks: [zookeeper.process, zookeeper.mode, cassandra.process, api.process, agent.process.midolman, agent.process.uptime,
                 zookeeper.ruok, cassandra.native_port, agent.log.files, bgp.process]
        join: same
        from_warning: true
        because: A service stops when it can no longer write to its disk.
        when:
          - {cause: log_read, in: [true]}
          - {cause: signatures, contains_any: [read_only_file_system, disk_error, file_table_full]}
      - checks: [agent.log.errors, api.log.errors, cassandra.log.errors, zookeeper.log.errors]
        join: same
        from_warning: true
        because: The service's reads and writes go to the failing disk.
        when:
          - {cause: signatures, contains_any: [read_only_file_system, disk_error]}
          - {effect: signature, in: [disk_failed, disk_read_only, cassandra_disk_failed]}
      - through: [no_descriptors]
        because: No process can open a file while the kernel's table is full.
        when: [{cause: signatures, contains_any: [file_table_full]}]

  - id: underlay.kernel.log
    asserts: The kernel repeats no complaint about the network.
    subjects: fleet.log_messages
    subject: {kind: program, name: name}
    where: service == 'kernel'
    warns_when: weight == 'unexplained'
    info_when: weight == 'context' and age_s < limit('underlay_log_recent_s')
    message: "{account}: {message}"
    remedy: Read `dmesg -T` on {host} from where the message first appears.
    unknown_reason: the log was not read
    report:
      label: kernel messages
      proof: {run: dmesg -T | tail -n 50, output: underlay.kernel_log, line: '{message}'}
    causes:
      from_log: true

  - id: underlay.kernel.conntrack
    asserts: The connection tracking table has room.
    subjects: facts.conntrack
    subject: {kind: host}
    # A full table first evicts connections that are not established. The kernel logs when it has to drop packets.
    fails_when: >-
      used_ratio >= limit('underlay_conntrack_warn_ratio') and known(facts.kernel_log)
      and any(one.signature == 'conntrack_full' and known(one.age_s) and one.age_s <= 120 for one in facts.kernel_log.events)
    warns_when: used_ratio >= limit('underlay_conntrack_warn_ratio')
    message: "the conntrack table is {used_ratio:.0%} full, {count} of {limit}; a full table drops new connections"
    remedy: >-
      Run `sysctl -w net.netfilter.nf_conntrack_max={limit * 2}` on {host}, and make it permanent. Then see what fills the table (`conntrack -L`); tunnel
      packets need no tracking.
    report:
      label: full conntrack tables
      caption: conntrack table full
      breaks: [connections]
      proof: {run: sysctl net.netfilter.nf_conntrack_count net.netfilter.nf_conntrack_max}
    explains:
      - through: [packet_loss, isolation, timeouts, lost_keepalives, no_local_answer]
        because: The connection tracking table is full, so the host drops the packets of new connections.

  - id: underlay.kernel.reassembly
    asserts: Fragmented packets are reassembled.
    subjects: facts.stack
    subject: {kind: host}
    skip_when: known(counters) and not known(delta)
    skip_reason: needs a second sample of the counters
    fails_when: >-
      (delta.reassembly_failures > limit('underlay_stack_drops_per_s') * max(delta.seconds, 5)
      or (delta.reassembly_failures > 1 and 2 * delta.reassembly_failures >= delta.received_packets))
      and delta.reassembly_failures >= limit('underlay_link_drop_fail_ratio') * delta.received_packets
    sample: {lost: delta.reassembly_failures, total: delta.received_packets, minimum: "limit('underlay_loss_least')"}
    warns_when: >-
      delta.reassembly_failures > limit('underlay_stack_drops_per_s') * max(delta.seconds, 5)
      or (delta.reassembly_failures >= limit('underlay_loss_least')
      and delta.reassembly_failures >= limit('underlay_link_drop_fail_ratio') * delta.received_packets)
    info_when: delta.reassembly_failures > 2
    message: "reassembly of fragmented packets failed {delta.reassembly_failures} times in {delta.seconds:.0f} s"
    remedy: >-
      Find the source of fragments on {host} (`timeout 30 tcpdump -n -c 20 -i any 'ip[6:2] & 0x3fff != 0'`) and correct that MTU. If fragments are
      expected, raise net.ipv4.ipfrag_high_thresh.
    report:
      note_clears: true
      label: reassembly failures
      breaks: [tunnels]
      rate: true
      proof: {run: nstat -asz IpReasmFails}
    causes:
      effect: true
      circumstantial: [delta.reassembly_failures]
    explains:
      - checks: [overlay.tunnel.large, overlay.tunnel.delivery]
        join: centre
        from_warning: true
        because: Large tunnel packets arrive in fragments, which the host fails to reassemble.

  - id: underlay.packets.discarded
    asserts: No counter of discarded packets grows beside real traffic.
    subjects: fleet.discards
    subject: {kind: counter, name: counter, key: counter}
    skip_when: not sampled_twice
    skip_reason: needs a second sample of the counters
    # An agent reports once a minute, so a round would only find the same few packets again.
    fails_when: >-
      victims == 'vms' and ((dropped >= limit('underlay_link_drop_least') and (place == 'agent' or ratio >= limit('underlay_link_drop_fail_ratio')))
      or (known(passed) and ratio >= limit('underlay_link_drop_fail_ratio') and not may_be_policy
      and (place != 'agent' or dropped >= limit('underlay_loss_least') or (dropped > 1 and dropped >= passed))))
    sample: {lost: dropped, total: dropped + passed, minimum: "limit('underlay_loss_least') + burst"}
    warns_when: >-
      victims in ['vms', 'maybe_vms'] and ((dropped >= limit('underlay_link_drop_least') and ratio >= limit('underlay_discard_warn_ratio'))
      or (known(passed) and dropped >= limit('underlay_loss_least') and 10 * dropped >= passed)
      or (known(passed) and place == 'agent' and victims == 'vms' and dropped > 1 and ratio >= limit('underlay_link_drop_fail_ratio')))
    info_when: dropped >= limit('underlay_link_drop_least') and ratio >= limit('underlay_discard_warn_ratio')
    keeps: [policy_id, link, vm_ports]
    message:
      - when: known(policy) and known(limit_kbps)
        text: >-
          {vm} sends more than the {limit_kbps} kbit/s of QoS policy {policy}, which dropped {dropped} of its {dropped + passed} packets in
          {seconds:.0f} s
      - when: known(policy)
        text: "{vm} sends more than QoS policy {policy} allows, which dropped {dropped} of its {dropped + passed} packets in {seconds:.0f} s"
      - when: known(vm)
        text: "the queueing discipline {counter} dropped {dropped} of the {dropped + passed} packets of {vm} in {seconds:.0f} s"
      - when: place == 'checksum'
        text: >-
          {dropped} of {dropped + passed} UDP packets were discarded for a wrong checksum in {seconds:.0f} s; VXLAN tunnels use UDP,
          and the sender may be at fault
      - when: place == 'ipsec'
        text: "IPsec discarded {dropped} of {dropped + passed} packets in {seconds:.0f} s ({counter})"
      - when: place == 'too_large'
        text: "{dropped} of {dropped + passed} outgoing packets were discarded in {seconds:.0f} s: too large for the MTU, and not to be fragmented"
      - when: place == 'queue' and known(link)
        text: "the queueing discipline {counter} dropped {dropped} of {dropped + passed} packets in {seconds:.0f} s"
      - when: place == 'vm' and is_from_vm
        text: "{link} dropped {dropped} of {dropped + passed} packets in {seconds:.0f} s on their way from its VM or container"
      - when: place == 'vm'
        text: "{link} dropped {dropped} of {dropped + passed} packets in {seconds:.0f} s: its VM or container does not take them"
      - when: place == 'tap_errors'
        text: "{link} dropped {dropped} of {dropped + passed} packets in {seconds:.0f} s as transmit errors"
      - when: place == 'agent'
        text: "the agent dropped {dropped} packets of new connections in the last minute ({counter})"
      - "the kernel discarded {dropped} of {dropped + passed} packets in {seconds:.0f} s ({counter})"
      - "the kernel discarded {dropped} of {dropped + passed} packets ({counter})"
    remedy:
      - when: place == 'checksum'
        text: >-
          Find the senders on {host} (`timeout 30 tcpdump -nvv -c 200 -i any udp | grep -B1 'bad udp'`). Turn off tunnel offloads on their cards (ethtool -K:
          tx-udp_tnl-segmentation, tx-checksum-ip-generic). If all senders are affected, turn off rx-checksum on {host}.
      - when: place == 'ipsec'
        text: Compare `ip xfrm policy` on {host} and its peers, and check that their IPsec services are running and have established their connections.
      - when: place in ['too_large', 'tap_errors']
        text: Compare the MTU of the VMs with that of the interfaces and routes on {host} (`ip link; ip route`).
      - when: known(policy_id)
        text: If the limit is too low, raise it in QoS policy {policy_id}, or give the port another policy. The agent sets the tap's limit from it.
      - when: place == 'queue'
        text: Look at `tc -s qdisc show dev {link}` on {host}. Remove a limit that is not intended, or find what fills the link.
      - when: place == 'vm' and is_from_vm
        text: Look for a filter on {link} (`tc -s filter show dev {link} ingress`), and for a full backlog in /proc/net/softnet_stat on {host}.
      - when: place == 'vm'
        text: >-
          Check whether the VM on {link} is paused, hung or short of CPU. If it is only busy, run `ip link set {link} txqueuelen 10000` on {host}.
      - when: place == 'agent'
        text: Look for a VM on {host} that opens a large number of connections (flows_info), and check the agent's CPU usage.
      - Watch `nstat -z {counter}` on {host} while traffic flows, and find its source with tcpdump or dropwatch.
    report:
      label: discarded packets
      breaks: [connections]
      rate: true
      proof:
        run: nstat -asz; tc -s qdisc show; ip -s link show
        run_for:
          place:
            ipsec: cat /proc/net/xfrm_stat
            agent: grep -F {name} /var/log/midolman/midolman.metrics.log | cut -d, -f1-5 | tail
    causes:
      effect: true
      circumstantial: [counter, dropped, passed]
      group_by: key
    explains:
      - checks: [overlay.tunnel.delivery, overlay.tunnel.large, overlay.tunnel.traffic, overlay.tunnel.errors, overlay.tunnel.dropped]
        join: pair
        from_warning: true
        because: Tunnel packets are among those that the host discards.
        when:
          - {cause: place, in: [checksum, ipsec, too_large, stack, queue]}
          - {cause: victims, in: [vms]}
      - through: [packet_loss, isolation, timeouts]
        because: The host discards packets of all kinds.
        when:
          - {cause: place, in: [ipsec, stack, queue]}
          - {cause: victims, in: [vms]}

  - id: underlay.identity.unique
    asserts: No two hosts share a name, an ID, an address or a server number.
    subjects: fleet.identities
    subject: {kind: host, key: value}
    warns_when: len(others) > 0
    message:
      - when: what == 'host name'
        text: "{host} shares the host name {value} with {others}; Nova and Neutron find hosts by name"
      - "{host} shares the {what} {value} with {others}"
    remedy:
      - when: what == 'host name'
        text: Give {host} or {others} a name of its own (hostnamectl set-hostname), then restart its agent and nova-compute. This interrupts VM traffic.
      - Change the {what} on either {host} or {others}.
    report:
      label: shared identities
      caption: shared identity
      proof: {run: hostname}
    causes:
      circumstantial: true
      other_hosts: others
      group_by: key
    explains:
      - checks: [topology.port.bound, agent.bindings.unique, vm.tap.name, vm.guest.unique]
        join: same
        from_warning: true
        because: A port that is bound by host name may end up on the other host of that name.
        when: [{cause: what, in: [host name]}]

  - id: underlay.name.resolves
    asserts: The host's own name and the names of its configured servers resolve.
    subjects: facts.names
    subject: {kind: name, name: name}
    fails_when: not own and not resolves
    warns_when: own and not resolves
    message:
      - when: own
        text: the host's own name, {name}, does not resolve
      - "{name}, a server in the agent or API configuration, does not resolve"
    remedy: Add {name} to DNS or to /etc/hosts on {host}. If other names fail too, check /etc/resolv.conf.
    unknown_reason: the lookup timed out
    report:
      label: unresolved names
      caption: not resolved
      proof: {run: 'getent hosts {name}', output: underlay.names}
    causes:
      effect: true
      needs_network: true
      configured_in: the agents' list of servers
    explains:
      - checks: [nsdb.zookeeper.connect]
        join: same
        because: The server's name does not resolve on this host.
        when: [{effect: result, in: [unresolved]}]

  - id: underlay.time.sources
    asserts: A time source responds, and the selected one responds regularly.
    guide: [G11]
    subjects: facts.clock
    subject: {kind: host}
    skip_when: daemon_stopped or (known(daemon) and not known(sources)) or facts.host.name in fleet.time_servers
    skip_reason: no time daemon is running or lists its sources, or this host is the time server for the others
    warns_when: >-
      (count(one.answered > 0 and (not known(one.stratum) or one.stratum < 16) for one in sources) < 1
      or any(one.state == 'selected' and one.answered < 4 for one in sources))
      and (not known(facts.host.uptime_s) or facts.host.uptime_s > limit('underlay_time_settle_s'))
    message:
      - when: len(sources) == 0
        text: "{daemon} has no time source but the host's own clock"
      - when: &source_responds any(one.state == 'selected' and one.answered > 0 for one in sources)
        text: "the time source {source} responded to fewer than 4 of the last 8 requests"
      - "none of {daemon}'s time sources is responding"
    remedy:
      - when: len(sources) == 0
        text: Configure {daemon} on {host} with the time servers that the other hosts use.
      - when: *source_responds
        text: Check whether {source} responds to other hosts more reliably, or give {host} a closer source.
      - Check that {host} can reach the time servers of {daemon} on UDP port 123, and that they are synchronised themselves.
    unknown_reason: no time daemon reported its sources
    report:
      label: time sources unreachable
      proof:
        run: chronyc -n sources || ntp-ctl status || ntpq -pn
        look_for: no source that responds
        output: underlay.time_daemon
        line: ^\^\?|\.INIT\.|Missing polls
    causes:
      needs_network: true
    explains:
      - checks: [underlay.time.synced]
        join: same
        because: The clock cannot synchronise without a source.

  - id: underlay.time.synced
    asserts: A time source is selected.
    guide: [G11]
    subjects: facts.clock
    subject: {kind: host}
    skip_when: facts.host.name in fleet.time_servers
    skip_reason: this host is the time server for the others
    # This is only a risk. underlay.time.fleet fails once the clock is wrong.
    warns_when: not synced or daemon_stopped
    message:
      - when: daemon_stopped
        text: no time daemon is running, so the clock drifts unless something else sets it
      - when: len(disagreeing) > 0
        text: "{daemon} cannot synchronise the clock: its sources ({disagreeing}) are {disagree_s} s apart"
      - when: len(disagreeing) > 0
        text: "{daemon} cannot synchronise the clock: its sources ({disagreeing}) disagree"
      - when: any(one.state == 'selected' and (startswith(one.name, '127.127.1.') or startswith(one.name, 'LOCAL')) for one in sources)
        text: "the clock is not synchronised: {daemon} follows the host's own clock"
      - the clock is not synchronised ({daemon})
      - the clock is not synchronised
    remedy:
      - when: daemon_stopped
        text: Start chronyd or ntpd on {host}, and enable it at boot.
      - when: len(disagreeing) > 0
        text: >-
          Compare the time sources of {host} with a clock you trust, then fix or remove the wrong one. With two sources there is no majority: use at
          least three.
      - when: any(one.answered > 0 for one in sources)
        text: The time servers of {host} respond. Check that they are synchronised themselves, and read the log of {daemon} for why it selects none.
      - Check the time servers configured on {host}, and that it can reach them on UDP port 123.
    unknown_reason: no time daemon reported whether the clock is synchronised
    report:
      label: clocks not synchronised
      caption: clock not synchronised
      proof:
        run: chronyc -n tracking || ntp-ctl status || ntpq -pn
        look_for: no selected source
        output: underlay.time_daemon
        line: 'Not synchronised|synchronized: no|Stratum:\s+16|^\^?x'
    explains:
      - checks: [underlay.time.offset, underlay.time.fleet]
        join: same
        from_warning: true
        because: An unsynchronised clock drifts.

  - id: underlay.time.offset
    asserts: The clock is close to its time source.
    guide: [G11]
    subjects: facts.clock
    subject: {kind: host}
    skip_when: not synced
    skip_reason: the clock is not synchronised
    fails_when: abs(offset_s) > limit('underlay_time_offset_fail_s')
    warns_when: abs(offset_s) > limit('underlay_time_offset_warn_s')
    message: "the clock is {offset_s:.3f} s off its source {source}"
    remedy:
      - when: startswith(daemon, 'chrony')
        text: Run `chronyc makestep` on {host}. A large step can interrupt ZooKeeper sessions, so do one host at a time.
      - Restart the time daemon on {host}, which steps the clock. A large step can interrupt ZooKeeper sessions, so do one host at a time.
    unknown_reason: no time daemon reported the offset
    report:
      label: clock offsets
      caption: clock offset
      proof:
        run: chronyc -n tracking || ntp-ctl status || ntpq -pn
        look_for: the offset
        output: underlay.time_daemon
        line: ^System time|^\*|\sOffset
    explains:
      - checks: [underlay.time.fleet]
        join: same
        because: A clock that is off its source also differs from the rest of the fleet.

  - id: underlay.time.fleet
    asserts: The clock agrees with the rest of the fleet.
    guide: [G11]
    subjects: fleet.clocks
    subject: {kind: host}
    fails_when: apart_s > limit('underlay_time_fleet_fail_s')
    warns_when: apart_s > limit('underlay_time_fleet_warn_s')
    message:
      - when: ahead
        text: the clock is {apart_s:.2f} s ahead of the fleet's median (±{clock.skew_error_s:.2f} s)
      - the clock is {apart_s:.2f} s behind the fleet's median (±{clock.skew_error_s:.2f} s)
    remedy: >-
      Compare the time sources of {host} with those of the other hosts, then step its clock. A large step can expire ZooKeeper sessions, so do one
      host at a time.
    unknown_reason: there is no other clock to compare with
    report:
      label: clock skew
      compares_hosts: true
      proof:
        run: date -u
        look_for: another time than on the other hosts
        output: underlay.time_daemon
      picture: clocks
    explains:
      - checks: [cassandra.ring]
        join: same
        because: Nodes whose clocks disagree discard each other's updates as stale.
      - checks: [api.auth]
        join: same
        because: A server whose clock is off treats valid tokens as expired.
        when: [{effect: login.blamed, in: [token, other]}]
      - checks: [meta.evidence.age]
        join: same
        because: A clock that was stepped during the run distorts the host's timestamps.

  - id: underlay.time.timezone
    asserts: The time zone matches the rest of the fleet.
    guide: [G12]
    subjects: fleet.clocks
    subject: {kind: host}
    # By offset, not by name: JST, +09 and Asia/Tokyo are one zone.
    warns_when: utc_offset_s != common_utc_offset_s
    unknown_reason: the time zone was not reported
    message: the time zone is {timezone} (UTC{utc_offset_s / 3600:+g}), but most hosts use UTC{common_utc_offset_s / 3600:+g}
    remedy: Set {host} to the same time zone as the others (timedatectl set-timezone), so that log timestamps can be compared.
    report:
      label: time zone mismatches
      proof: {module: midonet_facts -a gather_subset=clock, output: underlay.clock, run: date, line: '{timezone}'}
    causes:
      settings: [utc_offset_s]

  - id: underlay.process.state
    asserts: No service of the cloud is stopped by a signal or blocked in the kernel.
    subjects: facts.processes
    subject: {kind: process, name: program}
    none_reason: no service of the cloud is running here
    where: program in ['agent', 'cluster', 'tomcat', 'zookeeper', 'cassandra', 'bgpd']
    skip_when: not known(state)
    skip_reason: the record does not show the states of processes
    fails_when: state == 'stopped'
    # Any process waits for its disk now and then.
    info_when: state == 'blocked'
    message:
      fail: the {program} process (PID {pid}) is stopped (state T), so it cannot respond
      info: the {program} process (PID {pid}) is blocked in the kernel (state D), usually by a disk or a network file system
    remedy:
      fail: Run `kill -CONT {pid}` on {host}. Then find out what stopped it, such as a debugger or Ctrl-Z in a terminal.
      info: Read `dmesg -T` and /proc/{pid}/stack on {host} to see what it waits for.
    report:
      label: frozen processes
      caption: frozen
      stops_service: true
      breaks: {connections: {program: [agent]}, changes: {program: [agent]}}
      covered_by: [agent.packets.processed, agent.flows.topology]
      proof: {run: 'ps -o pid,stat,wchan,comm -p {pid}', output: underlay.resources, section: halted, line: '{pid}'}
    causes:
      circumstantial: [program, pid]
    explains:
      - checks: [nsdb.zookeeper.session, nsdb.events.expired, overlay.host.alive, overlay.datapath.lost, agent.process.uptime,
                 agent.bindings.port_active, overlay.datapath.bound_ports, bgp.session, bgp.session.stable]
        join: same
        because: A process that does not get to run cannot respond.
        when: [{cause: program, in: [agent]}]
      - checks: [zookeeper.ruok, zookeeper.mode, zookeeper.peer_ports, nsdb.zookeeper.connect]
        join: server
        because: A process that does not get to run cannot respond.
        when: [{cause: program, in: [zookeeper]}]
      - checks: [cassandra.native_port, nsdb.cassandra.connect]
        join: server
        because: A process that does not get to run cannot respond.
        when: [{cause: program, in: [cassandra]}]
      - checks: [cassandra.ring]
        join: all
        because: A process that does not get to run cannot respond.
        when: [{cause: program, in: [cassandra]}]
      - checks: [api.http, nsdb.zookeeper.session]
        join: same
        because: A process that does not get to run cannot respond.
        when: [{cause: program, in: [cluster, tomcat]}]
      - checks: [bgp.process, bgp.session, bgp.session.stable]
        join: same
        because: A process that does not get to run cannot respond.
        when: [{cause: program, in: [bgpd]}]
      - through: [idle_agent]
        from_warning: false
        because: A stopped agent serves no port.

  - id: underlay.resource.usable
    asserts: The namespaces, files and file systems of the services can be used.
    subjects: facts.host
    subject: {kind: host}
    unknown_when: answer in ['not_reached', 'failed']
    fails_when: known(broken) and broken.kind != 'log'
    warns_when: known(broken) and broken.kind == 'log'
    keeps: [broken.service]
    message:
      - when: not known(broken)
        text: "{answer_reason}"
      - when: broken.kind == 'namespace'
        text: "the namespace {broken.name} is listed on {host}, but cannot be entered: {broken.error}"
      - "{broken.name} exists on {host}, but cannot be read: {broken.error}"
    remedy:
      - when: broken.kind == 'namespace'
        text: >-
          Only its file is left. Run `ip netns delete {broken.name}` on {host}, which deletes that file. If the agent does not create the namespace again,
          restart it, which interrupts its traffic.
      - when: broken.error == 'Too many levels of symbolic links'
        text: Correct the symbolic link at {broken.name} on {host}.
      - Read `dmesg -T` on {host}, and repair or remount the file system that holds {broken.name}.
    report:
      label: broken files and namespaces
      proof: {module: midonet_facts -a gather_subset=host}
    explains:
      - checks: [bgp.namespace, bgp.process, bgp.ns.link, bgp.redundancy]
        join: server
        because: The BGP daemon cannot start without it.
        when: [{cause: broken.service, in: [bgp]}, {cause: status, in: [fail]}]
      - checks: [agent.config.files, agent.process.midolman, agent.process.uptime]
        join: same
        because: The service cannot use its files.
        when: [{cause: broken.service, in: [agent]}]
      - checks: [api.config.files, api.process]
        join: same
        because: The service cannot use its files.
        when: [{cause: broken.service, in: [api]}]
      - checks: [zookeeper.config.files, zookeeper.process, zookeeper.ruok, zookeeper.mode]
        join: same
        because: The service cannot use its files.
        when: [{cause: broken.service, in: [zookeeper]}]
      - checks: [cassandra.config.files, cassandra.process, cassandra.native_port]
        join: same
        because: The service cannot use its files.
        when: [{cause: broken.service, in: [cassandra]}]

  - id: underlay.resource.disk
    asserts: File systems that services write to have free space and inodes.
    subjects: fleet.used_filesystems
    subject: {kind: filesystem, name: mount}
    # What only ZooKeeper or Cassandra write to is covered by their own checks, with their own thresholds and remedies.
    where: "'system' in used_for or 'log' in used_for or 'agent' in used_for"
    fails_when: filesystem.used_ratio >= limit('underlay_disk_fail_ratio') or filesystem.inodes_used_ratio >= limit('underlay_disk_fail_ratio')
    warns_when: filesystem.used_ratio >= limit('underlay_disk_warn_ratio') or filesystem.inodes_used_ratio >= limit('underlay_disk_warn_ratio')
    keeps: [filesystem.inodes_used_ratio]
    unknown_reason: df did not report the use of space or inodes
    message:
      - when: filesystem.inodes_used_ratio > filesystem.used_ratio
        text: "{mount} has used {filesystem.inodes_used_ratio:.0%} of its inodes; it holds {used_for:words}"
      - "{mount} is {filesystem.used_ratio:.0%} full; it holds {used_for:words}"
    remedy:
      # A database's transaction logs look like old logs.
      - when: filesystem.inodes_used_ratio > filesystem.used_ratio and ('zookeeper' in used_for or 'cassandra' in used_for)
        text: >-
          Free inodes on {mount} of {host}; `du -x --inodes --max-depth 3 {mount} | sort -n | tail` shows what uses them. It holds a database:
          never delete its files by hand.
      - when: "'zookeeper' in used_for"
        text: >-
          Free up or extend {mount} on {host}; `du -xh --max-depth 2 {mount}` shows what uses the space. If that is ZooKeeper's data,
          `PATH=$PATH:/usr/share/zookeeper/bin:/usr/lib/zookeeper/bin:/opt/zookeeper/bin zkCleanup.sh -n 3` deletes all but the newest three
          snapshots; if ZooKeeper is installed elsewhere, add its bin directory.
          The log.* files are data too: never delete a database's files by hand.
      - when: "'cassandra' in used_for"
        text: >-
          Free up or extend {mount} on {host}; `du -xh --max-depth 2 {mount}` shows what uses the space. If that is Cassandra's snapshots, and
          they are not your backups, nodetool clearsnapshot deletes them. The commit log is data too: never delete a database's files by hand.
      - when: filesystem.inodes_used_ratio > filesystem.used_ratio
        text: Remove small files from {mount} on {host}. `du -x --inodes --max-depth 3 {mount} | sort -n | tail` shows where they are.
      - Free up or extend {mount} on {host}, starting with old logs. `du -xh --max-depth 2 {mount}` shows what uses the space.
    report:
      label: full disks
      caption: short of disk space
      proof: {run: 'df -h {name}; df -i {name}', output: underlay.filesystems, line: '\b([5-9]\d|100)% +{name}$'}
    causes:
      conclusive: true
    explains:
      - checks: [zookeeper.disk, zookeeper.process, zookeeper.mode]
        join: same
        because: ZooKeeper stops when it cannot write its transaction log.
        when: [{cause: used_for, contains_any: [zookeeper, log], or_missing: true}]
      # A voter that is running but not serving counts as down.
      - checks: [zookeeper.quorum, zookeeper.ruok]
        join: same
        because: A voter that cannot write its transaction log stops serving.
        when:
          - {cause: used_for, contains_any: [zookeeper, log], or_missing: true}
          - {failed: zookeeper.mode, where: cause.host}
      - checks: [cassandra.disk, cassandra.process]
        join: same
        because: Cassandra stops when it cannot write its commit log.
        when: [{cause: used_for, contains_any: [cassandra, log], or_missing: true}]
      - checks: [agent.process.uptime, agent.process.midolman, bgp.process]
        join: same
        because: The agent cannot write its logs and state.
        when:
          - {cause: used_for, contains_any: [agent, log, system], or_missing: true}
          # Unlike the databases, it preallocates nothing, and runs as long as any room is left.
          - &no_room
            any: [{cause: filesystem.used_ratio, at_least: 0.99, or_missing: true}, {cause: filesystem.inodes_used_ratio, at_least: 0.99}]
      - checks: [api.process]
        join: same
        because: The API server cannot write its logs and state.
        when: [{cause: used_for, contains_any: [log, system], or_missing: true}, *no_room]
      # cassandra.disk checks the same file system with other thresholds.
      - checks: [cassandra.native_port]
        join: same
        because: Cassandra logs write errors and stops serving.
        when: [{cause: used_for, contains_any: [cassandra, log], or_missing: true}]
      - checks: [agent.log.files]
        join: same
        because: The agent cannot write its log.
        when: [{cause: used_for, contains_any: [agent, log, system], or_missing: true}]
      - through: [no_space]
        because: Writes to a full disk fail.

  - id: underlay.resource.memory
    asserts: The host has free memory, and its services are not swapped out.
    subjects: facts.memory
    subject: {kind: host}
    # In bytes, because huge pages for VMs may take nearly all memory on purpose.
    warns_when: >-
      (available_bytes < limit('underlay_memory_low_mb') * 1048576 and available_ratio < 0.03)
      or (services_swapped_bytes > limit('underlay_memory_swapped_mb') * 1048576 and available_ratio < 0.1)
    info_when: available_ratio < 0.03 or services_swapped_bytes > limit('underlay_memory_swapped_mb') * 1048576
    message:
      - when: services_swapped_bytes > 0
        text: MidoNet's services have {services_swapped_bytes / 1048576:.0f} MB in swap, and {available_ratio:.0%} of the memory is available
      - only {available_bytes / 1048576:.0f} MB of memory ({available_ratio:.0%}) is available
    remedy:
      - when: services_swapped_bytes == 0
        text: Free memory on {host} (`ps aux --sort=-rss`), for example by moving VMs away.
      - Free memory on {host} (`ps aux --sort=-rss`), for example by moving VMs away. Then restart the services that were swapped out.
    report:
      label: hosts short of memory
      caption: short of memory
      proof: {run: vmstat 1 3}
    causes:
      # In GB, because two hosts never have exactly the same number of bytes in swap.
      circumstantial: [available_ratio, services_swapped_bytes / 1073741824]
    explains:
      - through: [stall, timeouts, lost_keepalives, no_local_answer]
        because: A service stalls while its memory is read back from disk.
      - checks: [underlay.kernel.messages]
        join: same
        because: Tasks hang and allocations fail while memory is short.
        when: [{effect: signatures, contains_any: [hung_task, allocation_failed]}]
      - checks: [underlay.link.drops, underlay.ping.quality, underlay.ping.server]
        join: centre
        from_warning: true
        because: The kernel drops packets when it has no memory for them.
        when: [{failed: overlay.datapath.lost, where: cause.host}]

  - id: underlay.resource.cpu
    asserts: The host gets enough CPU time, and no CPU is saturated by packet processing.
    subjects: facts.processors
    subject: {kind: host}
    skip_when: not known(delta)
    skip_reason: needs a second sample of the counters
    warns_when: delta.busiest_softirq_ratio >= 0.9 or delta.steal_ratio >= 2 * limit('underlay_cpu_wait_ratio')
    info_when: delta.busiest_softirq_ratio >= 0.7 or delta.steal_ratio >= limit('underlay_cpu_wait_ratio')
    message:
      - when: delta.busiest_softirq_ratio >= 0.7
        text: one CPU spends {delta.busiest_softirq_ratio:.0%} of its time on packets (softirq)
      - the hypervisor takes {delta.steal_ratio:.0%} of the CPU time (steal)
    remedy:
      - when: delta.busiest_softirq_ratio >= 0.7
        text: Spread the queues and interrupts of the network cards on {host} over more CPUs (ethtool -L, irqbalance).
      - Reserve CPUs for {host}, or move it to a less busy hypervisor.
    report:
      label: hosts short of CPU
      caption: short of CPU
      rate: true
      proof: {run: vmstat 1 3}
    causes:
      # The smaller share is normal, and differs between hosts.
      circumstantial: ['max(delta.busiest_softirq_ratio, delta.steal_ratio)']
    explains:
      - through: [stall, timeouts, lost_keepalives, no_local_answer]
        because: A service stalls while it waits for a CPU.
      - checks: [underlay.link.drops, underlay.ping.quality, underlay.ping.server]
        join: centre
        from_warning: true
        because: The CPU cannot keep up with incoming packets.

  - id: underlay.resource.iowait
    asserts: I/O wait is low.
    subjects: facts.processors
    subject: {kind: host}
    skip_when: not known(delta)
    skip_reason: needs a second sample of the counters
    # A backup does this, too.
    info_when: delta.iowait_ratio >= limit('underlay_cpu_wait_ratio')
    message: "the CPUs spend {delta.iowait_ratio:.0%} of their time in I/O wait"
    remedy: >-
      Find the busy disk on {host} (`iostat -x 1 3`) and the program that uses it (`iotop -b -o -n 3`). ZooKeeper's transaction log needs a disk of its own.
    report:
      label: busy disks
      rate: true
      proof: {run: vmstat 1 3}
    causes:
      circumstantial: [delta.iowait_ratio]
    explains:
      - through: [stall, timeouts, lost_keepalives, no_local_answer]
        because: A service stalls while it waits for its disk.
      - checks: [underlay.kernel.messages]
        join: same
        because: Tasks hang while they wait for the disk.
        when: [{effect: signatures, contains_any: [hung_task]}]

  - id: underlay.resource.load
    asserts: The host has CPU time to spare.
    subjects: facts.processors
    subject: {kind: host}
    skip_when: not known(delta)
    skip_reason: needs a second sample of the counters
    # With few CPUs, collecting the evidence keeps them busy by itself.
    info_when: count > 4 and delta.user_ratio + delta.system_ratio >= 0.95
    message: "all {count} CPUs are busy ({delta.user_ratio + delta.system_ratio:.0%})"
    remedy: Find the busy programs on {host} (`top -b -n 1 | head -n 20`). Move them away, or reserve CPUs for MidoNet's services.
    report:
      label: busy hosts
      caption: high load
      proof: {run: vmstat 1 3}
    causes:
      circumstantial: [count, delta.user_ratio + delta.system_ratio]
    explains:
      - through: [stall, timeouts, lost_keepalives, no_local_answer]
        because: A service stalls while it waits for a CPU.

  - id: underlay.watch.link
    asserts: Links in use keep their carrier throughout a watch.
    subjects: fleet.watched
    subject: {kind: link, name: name}
    where: kind == 'link'
    none_reason: no link was watched
    skip_when: not ever_good
    skip_reason: the link was down throughout, which is a state that other checks report
    fails_when: times > 0
    message: "{name} on {host} goes down {pattern}{meanwhile}"
    remedy: >-
      Replace the cable or transceiver of {name} on {host}, then try another switch port. If the kernel log shows no lost link, look for a
      job that resets it.
    report:
      label: intermittent links
      caption: goes down at times
      rate: true
      needed_for: [tunnels]
      proof: {run: 'ip -s -s link show {name}', output: underlay.watch}
    explains:
      - checks: [underlay.link.flaps, underlay.link.carrier, underlay.link.admin_up, underlay.link.oper_up, underlay.link.errors,
                 underlay.link.drops]
        join: same
        because: The link keeps going down.
      - checks: [underlay.watch.host, bgp.watch.session]
        join: same
        because: Nothing passes while the link is down.
        when: [{effect: alongside, contains_any: [link]}]
      - checks: [underlay.watch.path]
        join: pair
        because: Nothing passes while the link is down.
        when: [{effect: alongside, contains_any: [link]}]

  - id: underlay.watch.host
    asserts: No host loses several others at once during a watch.
    subjects: fleet.watched
    subject: {kind: host}
    where: kind == 'host'
    none_reason: no pings were sent during the watch
    skip_when: not ever_good
    skip_reason: the host was cut off throughout, which is a state that other checks report
    fails_when: times > 0
    message: "{host} drops off the network {pattern}{meanwhile}"
    remedy:
      - when: "'link' in alongside"
        text: A link went down at the same moments. Check it first, then the switch port of {host}.
      - when: period_s > 0
        text: >-
          Look for what runs on {host} every {period_s} s, such as a job that reloads its firewall or network (`systemctl --no-pager list-timers`,
          cron), and read the log of its switch port.
      - Read the kernel log of {host} and the log and counters of its switch port for those times.
    report:
      stops_service: true
      label: hosts that drop off the network
      caption: drops off the network
      rate: true
      needed_for: [tunnels]
      proof: {run: 'systemctl --no-pager list-timers --all', output: underlay.watch}
    causes:
      effect: true
    explains:
      - checks: [underlay.watch.path]
        join: pair
        because: Pings from and to the host are lost while it is off the network.
      - checks: [nsdb.watch.session, bgp.watch.session, zookeeper.watch.serving]
        join: same
        because: Connections time out while the host is off the network.
      - checks: [underlay.ping.quality, underlay.ping.server, underlay.mtu.path, underlay.mtu.server, overlay.tunnel.dropped,
                 overlay.tunnel.errors]
        join: pair
        because: Packets are lost while the host is off the network.
      - through: [isolation, timeouts]
        because: Packets are lost while the host is off the network.

  - id: underlay.watch.path
    asserts: Pings between hosts are answered throughout a watch.
    subjects: fleet.watched
    subject: {kind: pair, name: name, peer: peer}
    where: kind == 'path'
    none_reason: no pings were sent during the watch
    skip_when: not ever_good
    skip_reason: no ping was answered, which is a state that other checks report
    fails_when: >-
      longest > limit('underlay_watch_bad_in_a_row')
      or (times >= limit('underlay_ping_loss_least') and bad_ratio >= limit('underlay_watch_loss_ratio'))
    warns_when: longest >= limit('underlay_watch_bad_in_a_row') or (times >= 3 and bad_ratio >= limit('underlay_watch_loss_ratio'))
    keeps: [name]
    message: "{label} are lost {pattern}{meanwhile}"
    remedy:
      - when: "'link' in alongside"
        text: A link went down at the same moments. Check it first, then the switches and routers between {host} and {name}.
      - Read the logs and counters of the switches and routers between {host} and {name} for those times.
    report:
      label: intermittent paths
      caption: fails at times
      rate: true
      needed_for: [tunnels]
      proof: {run: 'ping -n -c 120 {name}', output: underlay.watch}
    causes:
      effect: true
    explains:
      - checks: [underlay.ping.peer, underlay.ping.quality, underlay.ping.server, underlay.mtu.path, underlay.mtu.server,
                 overlay.tunnel.delivery, nsdb.zookeeper.connect, nsdb.cassandra.connect, nsdb.watch.session]
        join: pair
        because: The path loses packets at times.

  - id: underlay.watch.process
    asserts: MidoNet's processes and Cassandra keep running throughout a watch.
    layer: simulation    # it is about MidoNet's services, unlike the rest of this role
    subjects: fleet.watched
    subject: {kind: process, name: name}
    where: kind == 'process'
    none_reason: no such process ran during the watch
    skip_when: not ever_good
    skip_reason: the process never ran, which is a state that other checks report
    fails_when: times > 0
    message:
      - when: state == 'stopped'
        text: "{name} on {host} is suspended {pattern}{meanwhile}"
      - "{name} on {host} ends or restarts: it is gone {pattern}{meanwhile}"
    remedy:
      - when: state == 'stopped'
        text: Find what sends SIGSTOP to {name} on {host}, such as a backup job, a debugger or a CPU limiter.
      - Read the log of {name} and the kernel log on {host} for those times.
    report:
      label: processes that pause or end
      caption: pauses or ends
      stops_service: true
      rate: true
      needed_for: [connections, changes]
      proof: {run: 'ps -C java -o pid,stat,lstart', output: underlay.watch}
    explains:
      - checks: [nsdb.watch.session, bgp.watch.session, underlay.process.state, agent.process.midolman, agent.process.uptime,
                 cassandra.process, cassandra.native_port, api.process, api.http]
        join: same
        because: The process does no work while it is suspended or gone.
