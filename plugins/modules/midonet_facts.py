#!/usr/bin/python
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: midonet_facts
short_description: Gather facts about a MidoNet host
author:
  - the MidoNet diagnostics authors (!UNKNOWN)
version_added: 1.0.0
description:
  - Returns the host's state as the fact C(midonet), with typed values and the same structure for every MidoNet release.
  - As a task, it only needs a shell on the host. As a fact module of C(gather_facts), it runs on the host and needs Python 3.8, or
    newer if your ansible-core requires it.
  - Missing values are null, and C(midonet.about) says why.
  - As a task, it replaces only the subsystems that it gathers. The others keep their values from earlier tasks or from the fact cache.
options:
  gather_subset:
    description:
      - Which subsystems to return, for instance V(links), V(datapath) or V(agent); V(all), V(min) for C(host) only, and C(!name) to
        leave one out.
      - Subsystems that you name are collected regardless of the host's groups, including expensive commands. Otherwise the host's
        groups decide, and expensive commands are skipped.
      - V(bindings) is not part of V(all), because the host has to read its part of NSDB for it. It only works in a task, not under
        C(gather_facts).
      - Subsets of M(ansible.builtin.setup) are accepted and ignored, so that both modules can share one list.
      - Ansible does not pass a play's C(gather_subset) or C(gather_timeout) to this module. Set them with C(module_defaults).
    type: list
    elements: str
    default: [all]
  gather_timeout:
    description: The command timeout in seconds under C(gather_facts). As a task, C(midonet_host_deadline) applies instead.
    type: int
    default: 30
  fact_path:
    description: Ignored. Accepted for compatibility with C(gather_facts).
    type: path
  filter:
    description: Ignored. Accepted for compatibility with C(gather_facts).
    type: list
    elements: str
    default: []
notes:
  - By default, M(ansible.builtin.gather_facts) runs fact modules in parallel and stops each after about five seconds, which is too
    short for Java tools. Set O(ansible.builtin.gather_facts#module:parallel=false).
  - Under M(ansible.builtin.gather_facts), the module cannot see the earlier fact, so a subset from C(module_defaults) replaces all
    of C(midonet).
seealso:
  - module: ansible.builtin.gather_facts
extends_documentation_fragment:
  - midonet.diagnostics.attributes
  - midonet.diagnostics.attributes.host
  - midonet.diagnostics.attributes.facts
  - midonet.diagnostics.attributes.actiongroup_info
  - midonet.diagnostics.attributes.query
"""

EXAMPLES = r"""
- name: Gather MidoNet facts
  midonet.diagnostics.midonet_facts:
    gather_subset: [agent, datapath]
  become: true

- name: Get only the addresses of the tunnel interface
  midonet.diagnostics.midonet_facts:
    gather_subset: [addresses]
    query: addresses[?link == 'eth1'].address
  register: tunnel

- name: Show the release
  ansible.builtin.debug:
    var: ansible_facts.midonet.agent.version

- name: Gather them together with Ansible's facts
  ansible.builtin.gather_facts:
    parallel: false
  vars:
    ansible_facts_modules:
      - ansible.builtin.setup
      - midonet.diagnostics.midonet_facts
"""

RETURN = r"""
ansible_facts:
  description: Facts to add to ansible_facts.
  returned: when the host responded
  type: dict
  contains:
    midonet:
      description: The subsystems in O(gather_subset). Missing ones are null, and C(about) says why.
      type: dict
      contains:
        host:
          description: The host and its collection status.
          type: dict
          contains:
            hostname: {description: The host's own hostname., type: str}
            os_id: {description: 'The operating system, as os-release''s ID: ubuntu, centos, debian, …', type: str}
            os_version: {description: The operating system's version., type: str}
            kernel: {description: The running kernel's release (uname -r)., type: str}
            uptime_s: {description: 'Time since boot, in seconds.', type: float}
            uid: {description: UID of the user that ran the commands; null if unknown., type: int}
            name: {description: The host's name in the inventory., type: str}
            groups: {description: The inventory groups that it belongs to., type: list, elements: str}
            without_agent: {description: Agent groups that the host is in although it has no MidoNet agent. They are omitted
                from groups., type: list, elements: str}
            address: {description: Its address in the inventory; null if not set., type: str}
            generation: {description: 'MidoNet''s generation: legacy is up to 2015.06, v5 is 5.x; null if it cannot be
                detected.', type: str}
            answer: {description: 'The collection status. One of V(complete), V(partial), V(not_reached), V(failed).',
              type: str}
            answer_reason: {description: Why collection was incomplete; empty if it was complete., type: str}
            missing: {description: 'IDs of commands that were skipped, could not start or did not finish.', type: list,
              elements: str}
            lost_samples: {description: 'IDs of commands that ran twice and finished only once, so that their counters
                show no rate.', type: list, elements: str}
            broken:
              description: A damaged namespace, file or file system that a service needs; null if none was found.
              type: dict
              contains:
                kind: {description: 'A network namespace, a log, or another file or mount point. One of V(namespace),
                    V(log), V(path).', type: str}
                name: {description: Its name or path., type: str}
                service: {description: 'The service that needs it: agent, api, bgp, zookeeper or cassandra.', type: str}
                error: {description: The system's error message., type: str}
        links:
          description: Interfaces of the host's own network namespace.
          type: list
          elements: dict
          contains:
            name: {description: The interface's name., type: str}
            index: {description: The interface index., type: int}
            flags: {description: 'The interface''s flags as iproute2 prints them: UP, LOWER_UP, NO-CARRIER, …', type: list,
              elements: str}
            admin_up: {description: Whether it is administratively up., type: bool}
            carrier: {description: Whether it has a carrier; null while it is administratively down., type: bool}
            oper_state: {description: 'The kernel''s operational state in upper case: UP, DOWN, UNKNOWN (loopback, tunnels),
                LOWERLAYERDOWN, DORMANT, …', type: str}
            mtu: {description: 'The MTU, in bytes.', type: int}
            mac: {description: The MAC address in lower case., type: str}
            kind: {description: 'The interface type: ether, loopback, veth, tun, bridge, bond, vxlan, vlan, openvswitch,
                …', type: str}
            qdisc: {description: Its root queueing discipline., type: str}
            queue_length: {description: 'Its txqueuelen, in packets; null if ip shows none, as it does for 0.', type: int}
            xdp: {description: 'The name of its XDP program: empty if ip shows none, and null if it has no program.',
              type: str}
            master: {description: 'The bridge, bond or datapath that it belongs to, if any.', type: str}
            parent: {description: 'The lower device, or the peer of a veth pair; null if that is in another namespace.',
              type: str}
            is_passthru: {description: Whether it is a macvlan or macvtap that takes all frames of its parent; null for
                other devices., type: bool}
            udp_port: {description: The UDP port of a vxlan or geneve device; null for other devices or if ip does not
                show it., type: int}
            rx_packets: {description: Number of packets received since the interface was created., type: int}
            rx_bytes: {description: Bytes received since the interface was created., type: int}
            rx_errors: {description: Number of receive errors since the interface was created., type: int}
            rx_dropped: {description: 'Number of receive drops since the interface was created, including unknown protocols.',
              type: int}
            rx_missed: {description: Number of packets missed for lack of NIC buffers since the interface was created.,
              type: int}
            rx_multicast: {description: Number of multicast packets received since the interface was created; 0 with some
                drivers., type: int}
            rx_crc_errors: {description: Number of CRC errors since the interface was created., type: int}
            tx_packets: {description: Number of packets sent since the interface was created., type: int}
            tx_bytes: {description: Bytes sent since the interface was created., type: int}
            tx_errors: {description: Number of transmit errors since the interface was created., type: int}
            tx_dropped: {description: Number of transmit drops since the interface was created., type: int}
            tx_carrier_errors: {description: Number of carrier errors since the interface was created., type: int}
            delta:
              description: Counter deltas between the two samples; null without a second sample or after a reset.
              type: dict
              contains:
                seconds: {description: 'Time between the two samples, in seconds.', type: float}
                rx_packets: {description: Number of packets received between the samples., type: int}
                rx_bytes: {description: Bytes received between the samples., type: int}
                rx_errors: {description: Number of receive errors between the samples., type: int}
                rx_dropped: {description: Number of receive drops and misses between the samples., type: int}
                rx_missed: {description: Number of those of them that the card missed for lack of buffers; null if it
                    does not count them., type: int}
                rx_multicast: {description: Number of multicast packets received between the samples; null for a datapath's
                    port., type: int}
                tx_packets: {description: Number of packets sent between the samples., type: int}
                tx_bytes: {description: Bytes sent between the samples., type: int}
                tx_errors: {description: Number of transmit errors between the samples., type: int}
                tx_dropped: {description: Number of transmit drops between the samples., type: int}
                error_ratio: {description: 'The share of packets with errors, in both directions (0 to 1).', type: float}
                drop_ratio: {description: 'The share of dropped packets, in both directions (0 to 1).', type: float}
        addresses:
          description: Addresses of all interfaces.
          type: list
          elements: dict
          contains:
            link: {description: The interface's name., type: str}
            family: {description: 'inet is IPv4, inet6 is IPv6.', type: str}
            address: {description: The address without its prefix length., type: str}
            prefix_length: {description: The prefix length., type: int}
            scope: {description: 'The address scope: global, link, host or a number.', type: str}
        routes:
          description: Routes of the main IPv4 table, one entry for each next hop.
          type: list
          elements: dict
          contains: &id001
            destination: {description: 'default, or prefix/length; a single host has /32.', type: str}
            type: {description: 'unicast, blackhole, unreachable, prohibit, throw, …', type: str}
            gateway: {description: The next hop's address; null for a directly connected network., type: str}
            link: {description: The outgoing interface., type: str}
            source: {description: The preferred source address; null if not set., type: str}
            mtu: {description: 'Its own MTU, locked or not, in bytes; null if it has that of its interface.', type: int}
            linkdown: {description: Whether its interface is down or has no carrier., type: bool}
            dead: {description: 'Whether the kernel therefore ignores it, and looks for another route.', type: bool}
            multipath: {description: One of several next hops that share the traffic of one route., type: bool}
            metric: {description: 'The route''s priority: the smallest wins; 0 when none is set.', type: int}
        routing_rules:
          description: IPv4 policy routing rules, in the kernel's order.
          type: list
          elements: dict
          contains:
            priority: {description: Its priority; the lowest is evaluated first., type: int}
            inverted: {description: Whether the match is inverted., type: bool}
            source: {description: Source network; null means any., type: str}
            destination: {description: Destination network; null means any., type: str}
            in_link: {description: Incoming interface; null means any., type: str}
            out_link: {description: Interface that the packet's socket is bound to; null means any., type: str}
            mark: {description: Packet mark and mask; null means any., type: str}
            action: {description: 'lookup, blackhole, unreachable, prohibit, goto or nop.', type: str}
            table: {description: 'Name or number of the table, for lookup.', type: str}
            other: {description: Any other matches., type: list, elements: str}
            usual: {description: Whether it is one of the three default rules., type: bool}
            routes:
              description: Routes in its table, without the kernel's own local ones; null for main or if not reported.
              type: list
              elements: dict
              contains: *id001
            local_destinations: {description: 'For the table local, the addresses and networks that it delivers to the
                host itself.', type: list, elements: str}
        neighbours:
          description: Entries of the IPv4 neighbour table.
          type: list
          elements: dict
          contains:
            address: {description: The neighbour's IPv4 address., type: str}
            link: {description: The interface it is reached through., type: str}
            mac: {description: Its MAC address in lower case; null while it is not resolved., type: str}
            state: {description: 'REACHABLE, STALE, DELAY, PROBE (all three normal ageing), PERMANENT, NOARP, INCOMPLETE,
                FAILED.', type: str}
        filesystems:
          description: Local file systems; network file systems are skipped.
          type: list
          elements: dict
          contains:
            device: {description: The device or file system type., type: str}
            mount: {description: The mount point., type: str}
            size_bytes: {description: 'Its size, in bytes.', type: int}
            available_bytes: {description: 'Space available to ordinary users, in bytes; negative when root has used some
                of its reserve.', type: int}
            used_ratio: {description: The fraction of non-reserved space in use (0 to 1); null for a file system without
                a size., type: float}
            inodes_used_ratio: {description: The share of inodes in use (0 to 1); null if inodes are unlimited., type: float}
        kernel:
          description: The kernel's modules.
          type: dict
          contains:
            ovs_loaded: {description: Whether the Open vSwitch module is loaded., type: bool}
            ovs_built_in: {description: Whether Open vSwitch is built into the kernel and needs no module., type: bool}
            ovs_file: {description: The file that would be loaded for the Open vSwitch module., type: str}
            ovs_matches_running: {description: Whether the module file exists and was built for the running kernel., type: bool}
            modules: {description: Names of the loaded modules., type: list, elements: str}
            nftables_in_use: {description: 'Whether nf_tables has more references than dependent modules, which indicates
                nftables rules.', type: bool}
        clock:
          description: The system clock and its synchronisation.
          type: dict
          contains:
            utc_offset_s: {description: 'Local time minus UTC, in seconds.', type: int}
            timezone: {description: 'The time zone''s abbreviation: JST, UTC, +09, …', type: str}
            epoch_s: {description: 'The host''s time, in seconds since 1970-01-01 UTC.', type: int}
            daemon: {description: 'The time daemon that responded; null if none did or it could not be identified. One
                of V(chrony), V(ntpd), V(ntpd-rs), V(openntpd), V(timesyncd).', type: str}
            synced: {description: Whether a time daemon has selected a source other than the host's own clock. It may
                still follow an inaccurate source., type: bool}
            source: {description: The selected source., type: str}
            stratum: {description: Number of hops from a reference clock., type: int}
            offset_s: {description: 'Offset from the selected source, in seconds; positive if the host is ahead.', type: float}
            daemon_stopped: {description: 'Whether no time daemon is running, and no tool reports that something else
                sets the clock.', type: bool}
            sources:
              description: The daemon's sources; null if not reported (timesyncd, openntpd).
              type: list
              elements: dict
              contains:
                name: {description: The source's address or name., type: str}
                daemon_state: {description: 'Its state in the daemon''s terms, such as chronyd''s combined, or ntpq''s
                    tally code +.', type: str}
                stratum: {description: Number of hops from a reference clock; 16 means unsynchronised., type: int}
                reach: {description: Bit mask of the last eight polls; 255 if all were answered., type: int}
                offset_s: {description: 'Offset from this source, in seconds; positive if the host is ahead.', type: float}
                state: {description: 'selected, candidate, rejected (not good enough), falseticker, or unreachable.',
                  type: str}
                answered: {description: How many of the last eight polls were answered., type: int}
            disagreeing: {description: 'Sources that disagree, so that none is selected; null if not reported.', type: list,
              elements: str}
            disagree_s: {description: 'Spread of the disagreeing sources, in seconds.', type: float}
            skew_s: {description: 'Offset from the controller''s clock, in seconds; positive if the host is ahead.', type: float}
            skew_error_s: {description: 'Margin of error of skew_s (half the round trip), in seconds.', type: float}
        firewall: {description: 'See RV(midonet.diagnostics.firewall_info#module:firewall).', type: dict}
        ipsec:
          description: IPsec policies, if any. Keys are never read.
          type: list
          elements: dict
          contains:
            source: {description: 'Source network, with prefix length.', type: str}
            destination: {description: 'Destination network, with prefix length.', type: str}
            protocol: {description: 'The protocol that it selects, such as udp or gre; null for all.', type: str}
            port: {description: The destination port that it selects; null for all., type: int}
            narrowed: {description: 'Whether it also selects by something else, such as a source port, a mark or an interface.',
              type: bool}
            direction: {description: 'in, out or fwd; null for the policy of one socket.', type: str}
            priority: {description: 'Of the policies that select a packet, the one with the lowest number applies.', type: int}
            action: {description: 'protect (by IPsec), block or bypass.', type: str}
        sockets:
          description: Listening sockets.
          type: list
          elements: dict
          contains:
            protocol: {description: tcp or udp., type: str}
            family: {description: inet or inet6; null for both., type: str}
            address: {description: The address that it is bound to; * for all., type: str}
            port: {description: The port., type: int}
            link: {description: The interface that it is bound to; null for any., type: str}
            owners:
              description: Owning processes; empty for kernel sockets (VXLAN) or without root.
              type: list
              elements: dict
              contains:
                name: {description: The process's name., type: str}
                pid: {description: PID., type: int}
            namespace: {description: Its BGP namespace; null for the host's own namespace., type: str}
        link_settings:
          description: Physical interfaces, if any.
          type: list
          elements: dict
          contains:
            name: {description: The interface., type: str}
            speed_mbps: {description: 'Its speed, in megabits per second; null without a link.', type: int}
            duplex: {description: Full or Half., type: str}
            auto_negotiation: {description: Whether speed and duplex were negotiated., type: bool}
            link_detected: {description: Whether a link is detected., type: bool}
            driver: {description: Its driver., type: str}
            driver_version: {description: The driver's version., type: str}
            firmware: {description: The firmware's version., type: str}
            bus: {description: Its PCI address., type: str}
            large_receive_offload: {description: 'Whether large receive offload is on, which breaks forwarded traffic.',
              type: bool}
            large_receive_offload_fixed: {description: Whether the driver prevents LRO from being changed., type: bool}
            offloads: {description: 'Checksum, segmentation and tunnel offloads that are on.', type: list, elements: str}
        bonds:
          description: Bonds, if any.
          type: list
          elements: dict
          contains:
            mode: {description: 'The bonding mode, as the kernel prints it.', type: str}
            up: {description: Whether link monitoring reports at least one member as up., type: bool}
            active: {description: 'The active member, in modes that have one.', type: str}
            aggregator: {description: '802.3ad: the aggregator in use.', type: int}
            partner_mac: {description: '802.3ad: the switch''s MAC address; zeros if there is no partner.', type: str}
            min_links: {description: Number of members that must have a link for an 802.3ad bond to be up., type: int}
            members:
              description: Its members.
              type: list
              elements: dict
              contains:
                name: {description: The interface., type: str}
                up: {description: Whether link monitoring reports it as up., type: bool}
                speed_mbps: {description: 'Its speed, in megabits per second.', type: int}
                duplex: {description: Full or Half., type: str}
                failures: {description: Number of link failures since it joined the bond., type: int}
                mac: {description: Its permanent MAC address., type: str}
                aggregator: {description: '802.3ad: its aggregator; it carries no traffic if this differs from the bond''s.',
                  type: int}
                partner_mac: {description: '802.3ad: the partner''s address; zeros if there is no partner.', type: str}
                distributing: {description: '802.3ad: LACP lets it send traffic.', type: bool}
            name: {description: The bond's interface., type: str}
            down_members: {description: Members without a link., type: list, elements: str}
            unbundled_members: {description: '802.3ad: members with a link that get no LACP answer, or that their switch
                does not bundle.', type: list, elements: str}
            standby_members: {description: '802.3ad: other members outside the active aggregator, such as those on a second
                switch.', type: list, elements: str}
        memory:
          description: Memory usage.
          type: dict
          contains:
            total_bytes: {description: 'Total memory, in bytes.', type: int}
            available_bytes: {description: 'Memory available without swapping, in bytes; before Linux 3.14, free memory
                plus buffers and cache.', type: int}
            available_ratio: {description: available_bytes as a share of total_bytes (0 to 1)., type: float}
            swap_total_bytes: {description: 'Size of all swap space, in bytes.', type: int}
            swap_free_bytes: {description: 'Unused swap space, in bytes.', type: int}
            services_swapped_bytes: {description: 'Swapped memory of the agent, API, ZooKeeper and Cassandra together,
                in bytes.', type: int}
            swapped:
              description: Processes with swapped memory, the largest first; null if not requested.
              type: list
              elements: dict
              contains:
                pid: {description: PID., type: int}
                bytes: {description: 'Swapped memory of the process, in bytes.', type: int}
                program: {description: 'The program type, as in processes; null for other programs.', type: str}
        processors:
          description: CPU usage.
          type: dict
          contains:
            count: {description: Number of online CPUs., type: int}
            boot_epoch_s: {description: 'Boot time, in seconds since 1970-01-01 UTC.', type: int}
            running: {description: Number of runnable processes at the first sample., type: int}
            blocked: {description: Number of processes blocked on I/O at the first sample., type: int}
            delta:
              description: CPU usage between the two samples; null without a second sample.
              type: dict
              contains:
                seconds: {description: 'Time between the samples, in seconds.', type: float}
                user_ratio: {description: Share of CPU time in user space (0 to 1)., type: float}
                system_ratio: {description: Share of CPU time in the kernel (0 to 1)., type: float}
                idle_ratio: {description: Share of CPU time spent idle (0 to 1)., type: float}
                iowait_ratio: {description: Share of CPU time waiting for I/O (0 to 1)., type: float}
                softirq_ratio: {description: 'Share of CPU time in soft interrupts, which is where packets are handled
                    (0 to 1).', type: float}
                busiest_softirq_ratio: {description: The largest share that a single processor spent in soft interrupts
                    (0 to 1)., type: float}
                steal_ratio: {description: Share of CPU time stolen by the hypervisor (0 to 1)., type: float}
        conntrack:
          description: The conntrack table; not applicable without connection tracking.
          type: dict
          contains:
            count: {description: Number of connections in the table., type: int}
            limit: {description: The table's capacity., type: int}
            used_ratio: {description: The share of the table in use (0 to 1)., type: float}
        stack:
          description: 'The network stack: reverse path filtering, errors and carrier changes.'
          type: dict
          contains:
            ip_forward: {description: Whether the host forwards IPv4 packets., type: bool}
            reverse_path_filter:
              description: The rp_filter setting of each interface; null if unknown.
              type: list
              elements: dict
              contains:
                link: {description: The interface., type: str}
                own: {description: 'Its own setting: 0 off, 1 strict, 2 loose.', type: int}
                effective: {description: 'The effective setting, the higher of its own and the global one: 0 off, 1 strict,
                    2 loose.', type: int}
            proxy_arp:
              description: Where the host answers ARP requests for addresses that it routes elsewhere; null if unknown.
              type: dict
              contains:
                links: {description: The interfaces with proxy_arp on; all means every interface., type: list, elements: str}
                entries:
                  description: Proxy entries for single addresses; null if they could not be listed.
                  type: list
                  elements: dict
                  contains:
                    address: {description: The address that the host answers for., type: str}
                    link: {description: The interface on which it answers; null for all., type: str}
            sysctls:
              description: Other network sysctls.
              type: list
              elements: dict
              contains:
                name: {description: 'Its name, such as net.core.somaxconn.', type: str}
                value: {description: Its value., type: str}
            counters:
              description: Counters since boot.
              type: dict
              contains:
                received_packets: {description: Number of IPv4 packets received., type: int}
                reverse_path_drops: {description: Number of packets dropped by the reverse path filter., type: int}
                address_errors: {description: Number of packets dropped because they were not addressed to this host.,
                  type: int}
                no_routes: {description: Number of packets not sent because there was no route., type: int}
                reassembly_failures: {description: Number of fragments that could not be reassembled., type: int}
                fragmentation_failures: {description: Number of packets too large for the next hop that could not be fragmented.,
                  type: int}
                header_errors: {description: Number of packets dropped for a bad header or an expired TTL., type: int}
                udp_checksum_errors: {description: Number of UDP packets dropped for a bad checksum., type: int}
                udp_buffer_errors: {description: Number of UDP packets dropped because a receive buffer was full., type: int}
                listen_overflows: {description: Number of TCP connections dropped because a listen queue was full., type: int}
            delta:
              description: Counter deltas between the two samples; null without a second sample.
              type: dict
              contains:
                received_packets: {description: Number of IPv4 packets received., type: int}
                reverse_path_drops: {description: Number of packets dropped by the reverse path filter., type: int}
                address_errors: {description: Number of packets dropped because they were not addressed to this host.,
                  type: int}
                no_routes: {description: Number of packets not sent because there was no route., type: int}
                reassembly_failures: {description: Number of fragments that could not be reassembled., type: int}
                fragmentation_failures: {description: Number of packets too large for the next hop that could not be fragmented.,
                  type: int}
                header_errors: {description: Number of packets dropped for a bad header or an expired TTL., type: int}
                udp_checksum_errors: {description: Number of UDP packets dropped for a bad checksum., type: int}
                udp_buffer_errors: {description: Number of UDP packets dropped because a receive buffer was full., type: int}
                listen_overflows: {description: Number of TCP connections dropped because a listen queue was full., type: int}
                seconds: {description: 'Time between the samples, in seconds.', type: float}
            discards:
              description: Every counter of discarded packets that grew; null without a second sample.
              type: list
              elements: dict
              contains:
                counter: {description: 'The kernel''s name of the counter, as nstat prints it.', type: str}
                dropped: {description: The counter's increase between the samples., type: int}
                passed: {description: Number of packets of the same protocol and direction that were not discarded in
                    that time., type: int}
            carrier_changes:
              description: Carrier changes per interface; null before Linux 3.15.
              type: list
              elements: dict
              contains: &id002
                link: {description: The interface., type: str}
                changes: {description: Number of carrier changes since the interface was created., type: int}
                delta: {description: Number of carrier changes between the two samples., type: int}
            member_failures:
              description: Link failures that bonds counted, per member; null without bonds.
              type: list
              elements: dict
              contains: *id002
        queues:
          description: Queueing disciplines that somebody has added, or that dropped packets between the samples.
          type: list
          elements: dict
          contains:
            link: {description: The interface., type: str}
            kind: {description: 'The queueing discipline, such as fq_codel, netem or ingress, or else class.', type: str}
            parent: {description: 'root, ingress, or the class that it belongs to, such as 1:2. For a class, this is its
                own ID.', type: str}
            is_added: {description: Whether somebody has added it. The kernel's own queueing disciplines have no handle.,
              type: bool}
            options: {description: Its settings as tc prints them., type: str}
            total_sent: {description: Number of packets that it has sent since it was added., type: int}
            total_dropped: {description: Number of packets that it has dropped since it was added., type: int}
            dropped: {description: Number of packets that it dropped between the samples; 0 without a second sample.,
              type: int}
            passed: {description: Number of packets that it let through in that time., type: int}
        filters:
          description: The tc filters of all interfaces.
          type: list
          elements: dict
          contains:
            link: {description: The interface., type: str}
            hook: {description: 'ingress or egress, or root for a filter of the root queueing discipline.', type: str}
            preference: {description: Filters with a smaller number come first. It also identifies the filter., type: int}
            classifier: {description: 'Its type, such as u32, flower, matchall or bpf.', type: str}
            matches:
              description: Conditions, all of which must hold; empty for any packet.
              type: list
              elements: dict
              contains:
                field: {description: 'The matched field, such as protocol, source, port or state. Concatenations are joined
                    with '' . ''. Null if not understood.', type: str}
                one_of: {description: 'The values, networks or ranges to match; eth+ matches all names that begin with
                    eth, VALUE/MASK matches some bits of a mark or of TCP''s flags, and ? stands for what rules may add
                    to a set.', type: list, elements: str}
                negated: {description: Whether the match is negated., type: bool}
            effect: {description: 'What it does to a matching packet; divert gives it another interface or header. One
                of V(pass), V(continue), V(drop), V(divert), V(unknown).', type: str}
            rewrites: {description: 'The fields that it overwrites, such as destination, port, destination_mac, tunnel
                or checksum.', type: list, elements: str}
            action: {description: 'The action that decides this, as tc prints it; empty if it has none.', type: str}
            packets: {description: Number of packets that have reached that action since it was added., type: int}
            idle_s: {description: 'Time since the last of them, or since it was added, in seconds.', type: int}
        security:
          description: SELinux and AppArmor.
          type: dict
          contains:
            selinux:
              description: SELinux status; null if unavailable.
              type: dict
              contains:
                mode: {description: 'The enforcement mode. One of V(enforcing), V(permissive), V(disabled).', type: str}
            apparmor:
              description: AppArmor status; null if unavailable.
              type: dict
              contains:
                enabled: {description: Whether it is enabled., type: bool}
                enforced: {description: Profiles that are enforced., type: list, elements: str}
                complaining: {description: Profiles in complain mode., type: list, elements: str}
            denials:
              description: Denials in the logs that were read, most frequent first.
              type: list
              elements: dict
              contains:
                system: {description: selinux or apparmor., type: str}
                enforced: {description: False if it was only logged; null on old kernels., type: bool}
                command: {description: 'The process''s name, limited to 15 characters by the kernel.', type: str}
                action: {description: 'The denied operation: permissions, or AppArmor''s operation.', type: str}
                subject: {description: 'SELinux context of the process, or the AppArmor profile.', type: str}
                object: {description: 'The target: a name, path or capability.', type: str}
                object_class: {description: 'SELinux: file, tcp_socket, …', type: str}
                count: {description: Number of occurrences., type: int}
                last_epoch_s: {description: 'Time of the last occurrence, in seconds since 1970-01-01 UTC.', type: float}
                age_s: {description: 'Age of the last occurrence, in seconds.', type: float}
        kernel_log:
          description: Messages in the kernel buffer that indicate problems.
          type: dict
          contains:
            events:
              description: Similar messages are grouped, and ordered by their last occurrence.
              type: list
              elements: dict
              contains:
                signature: {description: 'Its meaning: oom_kill, netdev_watchdog, hung_task, link_down, conntrack_full,
                    …; see SIGNATURES in underlay/kernel_log.py.', type: str}
                subject: {description: 'The affected process, interface or device.', type: str}
                count: {description: Number of occurrences., type: int}
                last_hour: {description: Number of occurrences in the last hour., type: int}
                last_epoch_s: {description: 'Time of the last occurrence, in seconds since 1970-01-01 UTC.', type: float}
                age_s: {description: 'Age of the last occurrence, in seconds.', type: float}
                message: {description: The latest message., type: str}
            datapath:
              description: The last hour's datapath and packet checksum messages, grouped by message.
              type: list
              elements: dict
              contains: &id003
                name: {description: 'The signature of a known message; otherwise its first words, with # for numbers and
                    IDs.', type: str}
                signature: {description: ID of a known message; null for other messages., type: str}
                level: {description: Level of the last occurrence; null where the log has no levels., type: str}
                thread: {description: The thread that logged the last occurrence; null where the log names none., type: str}
                of_minions: {description: Whether only the agent's second process (minions) has logged it., type: bool}
                message: {description: 'The last occurrence, limited to 300 characters.', type: str}
                exception: {description: 'Its innermost exception, without the package; null if it has none.', type: str}
                count: {description: Number of occurrences in the eleven minutes up to the last one., type: int}
                span_s: {description: 'Time between the first and the last of those, in seconds.', type: float}
                ongoing: {description: 'Whether it was logged on several occasions, and has not stopped.', type: bool}
                period_s: {description: 'If it returns after pauses and is not overdue, the mean length of those, in seconds;
                    else null.', type: float}
                age_s: {description: 'Age of the last occurrence, in seconds; null if the log has no usable timestamps.',
                  type: float}
            messages:
              description: All other messages of the last hour, known or not, except harmless ones.
              type: list
              elements: dict
              contains: *id003
        names:
          description: Lookups of the host's own name, then of the server names in its configuration.
          type: list
          elements: dict
          contains:
            name: {description: The name., type: str}
            own: {description: Whether it is the host's own name., type: bool}
            resolves: {description: Whether the name resolves on this host; null if the lookup timed out., type: bool}
            addresses: {description: The addresses it resolves to., type: list, elements: str}
        files:
          description: Configuration and log files of MidoNet and its dependencies.
          type: dict
          contains:
            found:
              description: The files that exist.
              type: list
              elements: dict
              contains:
                path: {description: Its path., type: str}
                service: {description: 'The service: agent, api, bgp, zookeeper or cassandra.', type: str}
                kind: {description: 'The file type. One of V(config), V(identity), V(log), V(heap_dump).', type: str}
                size_bytes: {description: 'Its size, in bytes.', type: int}
                age_s: {description: 'Time since the last modification, in seconds.', type: int}
                mode: {description: 'Permissions, in octal.', type: str}
                owner: {description: Its owner's name., type: str}
            needed:
              description: Configuration files required by this host's services.
              type: list
              elements: dict
              contains:
                service: {description: The service that needs it., type: str}
                name: {description: 'The file name, or alternatives such as ''a or b''.', type: str}
                exists: {description: Whether it exists; null if a directory is not readable., type: bool}
            tools:
              description: Opt-in tools of earlier runs that are not undone yet.
              type: list
              elements: dict
              contains:
                directory: {description: The tool's directory., type: str}
                tool: {description: 'The tool: debug, mm_trace, capture or probe.', type: str}
                undone_by: {description: 'What can undo it: its running timer, else the script in its directory, else
                    nothing.', type: str}
                age_s: {description: 'Time since the tool was started, in seconds.', type: int}
        processes:
          description: Processes of MidoNet, its dependencies and conflicting services.
          type: list
          elements: dict
          contains:
            program: {description: 'Its type: agent, agent_minions, watchdog, cluster, tomcat, zookeeper, cassandra, bgpd,
                ovs_vswitchd, neutron_ovs_agent or qemu.', type: str}
            pid: {description: PID., type: int}
            parent_pid: {description: The parent's PID; null if not shown., type: int}
            age_s: {description: 'How long it has been running, in seconds.', type: int}
            state: {description: 'stopped by a signal (T), blocked in the kernel, usually by a disk (D), or normal; null
                if the record does not show it.', type: str}
            entered_by: {description: The command that runs a tool in this service's container; null if none was found.,
              type: str}
        agent:
          description: The MidoNet agent.
          type: dict
          contains:
            running: {description: Whether an agent process is running; null on hosts without an agent., type: bool}
            count: {description: Number of agent processes., type: int}
            pid: {description: PID of the newest agent., type: int}
            uptime_s: {description: 'Uptime of the newest agent, in seconds.', type: int}
            watchdog: {description: Whether the watchdog is running., type: bool}
            restarts_last_hour: {description: Number of restarts by the watchdog in the last hour; null if the end of
                the log is missing., type: int}
            requested_stops_last_hour: {description: Number of exits with a status in the last hour that somebody asked
                for., type: int}
            restarts_stopped: {description: Whether the agent has now been running for much longer than between its last
                restarts., type: bool}
            last_exit_code: {description: The agent's last exit code; null if the log shows no exit. 29 means that ZooKeeper
                was lost., type: int}
            ended_by: {description: 'What ended the last agent: its own exit, a signal from outside, the watchdog, or
                a request to stop. Null if it has not ended.', type: str}
            ended_age_s: {description: 'Time since it ended, in seconds.', type: float}
            jvm_error: {description: 'The last fatal JVM error on the agent''s stderr, if any.', type: str}
            last_output: {description: The last lines on stderr of a start that failed; null while an agent is running.,
              type: str}
            starting: {description: 'Whether it began minutes ago, and its logs show that it has not finished starting.',
              type: bool}
            stopping_s: {description: Seconds since the running agent logged that it shuts down; null if it did not.,
              type: float}
            host_id: {description: The host's UUID in NSDB., type: str}
            version: {description: 'Version of the first installed package among midolman, midonet-cluster and midonet-api.',
              type: str}
            config:
              description: Settings from the host's configuration files; null if there are none.
              type: dict
              contains:
                zookeeper_servers: {description: 'Configured ZooKeeper servers as address:port. The startup environment
                    overrides the file.', type: list, elements: str}
                root_key: {description: MidoNet's root path in ZooKeeper., type: str}
                cassandra_servers: {description: 'Configured Cassandra servers as address:port; null when the file does
                    not name them (5.x keeps them in ZooKeeper).', type: list, elements: str}
                max_flow_count: {description: Configured flow limit; null if not set., type: int}
                vxlan_overlay_udp_port: {description: Configured UDP port for tunnels; null if not set., type: int}
                vxlan_vtep_udp_port: {description: Configured UDP port for hardware VTEPs; null if not set., type: int}
                dhcp_mtu_bytes: {description: 'Configured maximum MTU for DHCP, in bytes; null if not set.', type: int}
                log_level: {description: 'Root log level in logback.xml, in upper case; null if not set. Since 2015.03,
                    mn-conf overrides it.', type: str}
                max_heap_bytes: {description: 'Maximum heap size in the start script, in bytes; null if not set.', type: int}
                jmx_port: {description: 'JMX port in the start script; 0 if JMX is disabled, and null if not set or not
                    recorded.', type: int}
                watchdog_disabled: {description: Whether the start script disables the watchdog; null if it was not read.,
                  type: bool}
            session_lost: {description: Whether the agent logged an exit after losing ZooKeeper in the last hour; null
                if the log does not cover that hour., type: bool}
            minions_errors:
              description: The last errors of its second process (5.2 and later), then that one's exit; null unless this
                ended the last agent.
              type: list
              elements: dict
              contains:
                file: {description: The log file that contains it., type: str}
                age_s: {description: 'Age of the entry, in seconds.', type: float}
                level: {description: 'trace, debug, info, warn, error or fatal; null where the log has no levels.', type: str}
                logger: {description: Name of the logger., type: str}
                message: {description: 'The message, limited to 160 characters.', type: str}
                signature: {description: ID of a known message; null for other messages., type: str}
                exception: {description: 'Its innermost exception, without the package; empty if it has none.', type: str}
                stack: {description: 'The first lines of its stack trace, and the innermost exceptions.', type: list,
                  elements: str}
            log:
              description:
                - Summary of the end of midolman.log; null if it could not be read.
                - Same fields as RV(midonet.diagnostics.zookeeper_info#module:zookeeper.log).
              type: dict
            packages:
              description: Installed MidoNet packages; null when they were not read.
              type: list
              elements: dict
              contains:
                name: {description: Its name., type: str}
                version: {description: Its version., type: str}
            settings:
              description: Effective settings from mn-conf; null if it was not run or does not exist (before 2015.03).
              type: dict
              contains:
                of_host: {description: 'True for the host''s own settings; false for the default template, which only
                    lists overrides.', type: bool}
                log_level: {description: 'Level of the agent''s root logger, in upper case.', type: str}
                cluster_log_level: {description: 'Level of the cluster''s root logger, in upper case; null if not set.',
                  type: str}
                max_flow_count: {description: Flow limit., type: int}
                vxlan_overlay_udp_port: {description: UDP port for tunnels between hosts., type: int}
                vxlan_vtep_udp_port: {description: UDP port for hardware VTEPs., type: int}
                vxlan_recirculate_udp_port: {description: UDP port for recirculation (5.1 and newer); null if not set.,
                  type: int}
                dhcp_mtu_bytes: {description: 'Maximum MTU announced by DHCP, in bytes; null if not set.', type: int}
                max_bgp_peer_routes: {description: Route limit per BGP peer; null if not set., type: int}
                cassandra_servers: {description: 'Cassandra servers as address:port; empty: none are used.', type: list,
                  elements: str}
                legacy_push_state: {description: Whether flow state is also written to Cassandra (5.2.1 and newer); null
                    if not set., type: bool}
                local_push_state: {description: Whether flow state is also sent to the host's minion (5.2.1 and newer);
                    null if not set., type: bool}
                flow_state_port: {description: UDP and TCP port of that minion (5.2 and newer); null if not set., type: int}
                metadata_enabled: {description: Whether the agent serves Nova's metadata to its VMs (5.0 and newer).,
                  type: bool}
                nova_metadata_url: {description: Where it forwards their requests; null if not set or not recorded., type: str}
            starts_last_hour: {description: Number of starts in the event log in the last hour; null if it was not read
                to the end., type: int}
            pipeline:
              description: The agent's queue metrics (5.x); null if it logs none.
              type: dict
              contains:
                age_s: {description: 'Age of the latest sample, in seconds.', type: float}
                packets_on_hold: {description: 'Number of packets waiting for NSDB, across all workers.', type: float}
                queue_overflows_per_s: {description: Packets dropped by full worker queues in the last minute (per second).,
                  type: float}
                htb_drops_per_s: {description: Packets dropped by per-port rate limits in the last minute (per second).,
                  type: float}
                throughput:
                  description: Packets between the agent's last two reports; null without two reports of the same process.
                  type: dict
                  contains:
                    seconds: {description: 'Time between the reports, in seconds.', type: float}
                    received: {description: Number of packets that the datapath passed up., type: int}
                    processed: {description: 'Number of packets that the workers finished, including flow state and those
                        that a rule drops.', type: int}
                    flow_state: {description: Number of processed packets that carried flow state., type: int}
                    abandoned: {description: Number of packets that the workers gave up on after an error or a timeout.,
                      type: int}
            tracers:
              description: Tracers in the agent; null if not requested.
              type: list
              elements: dict
              contains:
                level: {description: debug or trace., type: str}
                limit: {description: Maximum packets to trace., type: int}
                ethertype: {description: EtherType., type: int}
                mac_src: {description: Source MAC address., type: str}
                mac_dst: {description: Destination MAC address., type: str}
                ip_protocol: {description: IP protocol number., type: int}
                ip_src: {description: Source address., type: str}
                ip_dst: {description: Destination address., type: str}
                src_port: {description: Source port., type: int}
                dst_port: {description: Destination port., type: int}
            meters:
              description: The agent's meters; null if not requested.
              type: list
              elements: dict
              contains:
                key: {description: Its name in the agent., type: str}
                kind: {description: 'device, port_tx, port_rx, tunnel or user.', type: str}
                id: {description: 'The device or port, or the user''s name.', type: str}
                source: {description: Tunnel source address; null for other meters., type: str}
                destination: {description: Tunnel destination address; null for other meters., type: str}
            hosts:
              description: All hosts in NSDB, from mm-ctl 2015.03 or earlier; null when it is not available.
              type: list
              elements: dict
              contains:
                id: {description: UUID., type: str}
                local: {description: Whether it is this host., type: bool}
                name: {description: Host name., type: str}
                alive: {description: Whether its agent has a session., type: bool}
                addresses: {description: Its addresses., type: list, elements: str}
                bindings:
                  description: Virtual ports bound to its interfaces.
                  type: list
                  elements: dict
                  contains:
                    port: {description: UUID of the port., type: str}
                    interface: {description: Name of the interface., type: str}
        metadata:
          description: The agent's metadata proxy. Its settings are among the agent's.
          type: dict
          contains:
            address_was_set: {description: 'Whether a program, such as udev, replaced the MAC address of the interface
                `metadata`; null without that interface.', type: bool}
            nova_result: {description: 'The result of connecting to Nova, such as open, refused or timeout; null if not
                tried.', type: str}
        libvirt:
          description: libvirt's VMs. Only root can read them.
          type: dict
          contains:
            version: {description: The installed daemon's version; null if it is not on the host's path., type: str}
            domains:
              description: The domains that run or are defined here.
              type: list
              elements: dict
              contains:
                name: {description: 'libvirt''s name, for virsh.', type: str}
                uuid: {description: 'Its UUID, which is the VM''s ID in Nova.', type: str}
                server_name: {description: 'The VM''s name in Nova: a tenant''s free text, which may be out of date.',
                  type: str}
                project_id: {description: ID of its project., type: str}
                project_name: {description: The project's name when the VM was created., type: str}
                defined: {description: 'Whether it has a definition, and so outlasts its process.', type: bool}
                state: {description: 'running, paused, frozen (QEMU is stopped by a signal), stopped, crashed, failed
                    (to start) or unknown.', type: str}
                reason: {description: 'libvirt''s reason, such as user, ioerror, shutdown, destroyed or saved. Or: stale
                    (a status file without a process), killed (by another program), terminated (by a signal, without a
                    logged reason), unrecorded (its log shows no end), failed early (before QEMU ran). For an unknown
                    state, why.', type: str}
                ended_s: {description: 'Time since its log showed its end, in seconds; null if it runs, or if its log
                    shows none.', type: int}
                blocked: {description: 'Whether its QEMU process is waiting in the kernel (state D), which normally lasts
                    only a moment.', type: bool}
                interfaces:
                  description: Its network interfaces.
                  type: list
                  elements: dict
                  contains:
                    mac: {description: The VM's MAC address., type: str}
                    tap: {description: Name of its interface on the host., type: str}
                    managed: {description: Whether it is a plain tap (type ethernet) that libvirt creates and deletes.,
                      type: bool}
                    link_up: {description: False if its link was set down in libvirt., type: bool}
                    held: {description: 'Whether QEMU holds the tap; null without a process, or if the kernel does not
                        show it.', type: bool}
        datapath: {description: 'See RV(midonet.diagnostics.datapath_info#module:datapath).', type: dict}
        upcalls: {description: 'See RV(midonet.diagnostics.datapath_info#module:upcalls).', type: dict}
        tunnels: {description: 'See RV(midonet.diagnostics.datapath_info#module:tunnels).', type: dict}
        flow_sample:
          description: A sample of the flows that enter at local ports.
          type: dict
          contains:
            installed: {description: Total number of flows in the datapath., type: int}
            offset_s: {description: 'The time from the host''s first command until this sample, in seconds.', type: float}
            flows:
              description: One flow for each sampled conversation.
              type: list
              elements: dict
              contains:
                in_port: {description: Number of the ingress datapath port., type: int}
                is_opening: {description: 'Whether it cannot be a reply: a TCP SYN, or a request of ping or ARP.', type: bool}
                protocol: {description: 'tcp, udp, icmp or arp.', type: str}
                tos: {description: 'The type of service, as a number.', type: int}
                ttl: {description: Number of remaining hops., type: int}
                received:
                  description: Its headers on ingress.
                  type: dict
                  contains: &id004
                    source_mac: {description: Source MAC address., type: str}
                    source: {description: Source address., type: str}
                    source_port: {description: 'Source port number, or ICMP type.', type: int}
                    destination_mac: {description: Destination MAC address., type: str}
                    destination: {description: Destination address., type: str}
                    destination_port: {description: 'Destination port number, or ICMP code.', type: int}
                sent:
                  description: Its headers on egress; null if it is dropped.
                  type: dict
                  contains: *id004
                out_port: {description: Number of the local datapath port that gets it., type: int}
                tunnel_to: {description: The tunnel address that gets it., type: str}
                handshakes:
                  description: The recent TCP handshakes of the flow's conversation; null if it has none, and in older
                    records.
                  type: dict
                  contains:
                    completed: {description: 'Number of handshakes after which the sender continued, so it got a reply.',
                      type: int}
                    failed: {description: Number of handshakes in which the sender only repeated its SYN., type: int}
                    idle_s: {description: 'Time since the last packet of a completed one, in seconds; null without one,
                        and in older records.', type: int}
        path_flows:
          description: Flows between two VMs, in both directions.
          type: dict
          contains:
            seconds: {description: 'Time between the two samples, in seconds.', type: float}
            window: {description: 'Times of the two samples of the counters by the host''s clock, in seconds since 1970.',
              type: list, elements: float}
            counters:
              description: Packet counters of the interfaces.
              type: list
              elements: dict
              contains:
                link: {description: The interface., type: str}
                received: {description: 'Number of packets received, before any filter.', type: int}
                sent: {description: Number of packets sent., type: int}
                refused: {description: Number of incoming packets that the device dropped or counted as errors., type: int}
                dropped_in: {description: Number of packets dropped by its ingress qdisc., type: int}
                dropped_out: {description: Number of outgoing packets dropped by the device or its root qdisc., type: int}
                filtered: {description: 'Number of packets dropped by its clsact qdisc, in either direction.', type: int}
            flows:
              description: Flows between the VMs, in both directions; null if they could not be read.
              type: list
              elements: dict
              contains:
                sources: {description: 'Source address (ARP sender) and its translation. Empty: any.', type: list, elements: str}
                destinations: {description: 'Destination address (ARP target) and its translation. Empty: any.', type: list,
                  elements: str}
                from_mac: {description: Source MAC address on ingress., type: str}
                to_mac: {description: Destination MAC address on ingress., type: str}
                protocol: {description: 'IP protocol number, or ARP operation.', type: int}
                from_port: {description: 'TCP or UDP source port; null: none, or any.', type: int}
                to_port: {description: 'TCP or UDP destination port; null: none, or any.', type: int}
                arp: {description: Whether these are ARP packets., type: bool}
                in_port: {description: Number of the ingress datapath port., type: int}
                tunnel_from: {description: Tunnel source address; null for local traffic., type: str}
                tunnel_to: {description: Tunnel destination addresses., type: list, elements: str}
                tunnel_keys: {description: Tunnel keys that the packets are sent with; a key identifies a virtual port.,
                  type: list, elements: int}
                out_ports: {description: Output port numbers; empty for dropped traffic., type: list, elements: int}
                packets: {description: Number of packets since the flows were created., type: int}
                more: {description: Number of packets between the samples; a lower bound., type: int}
                mean_bytes: {description: 'Mean packet size between the samples, in bytes; 0 without packets.', type: int}
                active: {description: Whether a packet used one of the flows between the samples., type: bool}
            unread: {description: 'Why the flows could not be read; empty if they were read, or no dump was attempted.',
              type: str}
            ports:
              description: Totals of all flows by port; empty above 20,000 flows.
              type: list
              elements: dict
              contains:
                number: {description: Number of the datapath port., type: int}
                received: {description: Number of packets of the flows that enter there., type: int}
                sent: {description: Number of packets of the flows that output there., type: int}
            tunnel_keys:
              description: Totals of all flows by the tunnel key that they set; empty above 20,000 flows.
              type: list
              elements: dict
              contains:
                key: {description: The tunnel key., type: int}
                sent: {description: Number of packets sent with it., type: int}
        nsdb: {description: 'See RV(midonet.diagnostics.nsdb_info#module:nsdb).', type: dict}
        zookeeper: {description: 'See RV(midonet.diagnostics.zookeeper_info#module:zookeeper).', type: dict}
        cassandra: {description: 'See RV(midonet.diagnostics.cassandra_info#module:cassandra).', type: dict}
        api:
          description: The REST API on this host.
          type: dict
          contains:
            running: {description: Whether Tomcat or the MidoNet cluster is running., type: bool}
            session_lost: {description: Whether its log ends with a shutdown after losing ZooKeeper; null if it was not
                read., type: bool}
            kind: {description: tomcat (up to 2015.06) or cluster (5.x)., type: str}
            service: {description: 'The name to start it by: midonet-cluster, tomcat7, tomcat, …; null if unknown.', type: str}
            answers: {description: Whether it responds to HTTP requests., type: bool}
            probe_failure: {description: 'Why a running server did not respond to the anonymous request, as a clause;
                otherwise null.', type: str}
            http_status: {description: HTTP status of an anonymous request to the API root., type: int}
            http_json: {description: Whether the response is JSON., type: bool}
            config:
              description: Settings from the server and client configuration files; null if there are none.
              type: dict
              contains:
                files: {description: The files that were read., type: list, elements: str}
                auth_provider: {description: The authentication provider in web.xml (up to 2015.06); MockAuthService accepts
                    everyone., type: str}
                zookeeper_servers: {description: 'ZooKeeper servers in web.xml as address:port.', type: list, elements: str}
                root_key: {description: 'MidoNet''s root path in ZooKeeper, from web.xml.', type: str}
                log_level: {description: 'Level of the root logger in logback.xml, in upper case.', type: str}
                client_api_url: {description: The API URL that midonet-cli uses., type: str}
            log:
              description:
                - Summary of the server's recent logs; null if they were not read.
                - Same fields as RV(midonet.diagnostics.zookeeper_info#module:zookeeper.log).
              type: dict
            open: {description: Whether it can be read without a token; null unless the status is 200 or 401., type: bool}
            reads_database: {description: Whether it can read NSDB; null if unknown., type: bool}
            host_ids: {description: UUIDs of the hosts that it lists; null unless the whole list was read., type: list,
              elements: str}
            trouble: {description: 'The problem as a phrase, such as ''does not respond''; null if none was found.', type: str}
            login:
              description: The result of logging in with midonet-cli's credentials. Without them it is null, unless the
                API cannot reach Keystone.
              type: dict
              contains:
                http_status: {description: HTTP status of the login request., type: int}
                accepted: {description: Whether the login succeeded., type: bool}
                blamed: {description: 'Why the login failed: identity_service (Keystone is unreachable), silence (no response),
                    credentials, own_credentials (Keystone rejects the API''s own), role (not an admin), token or other;
                    null on success.', type: str}
            system_state:
              description: The reported system state; null if unavailable. It never changes in 5.x.
              type: dict
              contains:
                active: {description: Whether no upgrade is under way., type: bool}
                writable: {description: Whether the API accepts changes., type: bool}
                version: {description: The write version., type: str}
            application:
              description: The root of the API; null if not requested.
              type: dict
              contains:
                version: {description: Version., type: str}
                uri: {description: The base URL of the API., type: str}
                resources: {description: The collections it offers., type: list, elements: str}
                templates: {description: The objects it has URL templates for., type: list, elements: str}
        bgp: {description: 'See RV(midonet.diagnostics.bgp_info#module:bgp).', type: dict}
        probes: {description: 'See RV(midonet.diagnostics.ping_info#module:probes).', type: dict}
        server_pings:
          description: Pings to a sample of the servers, in the second round.
          type: list
          elements: dict
          contains:
            peer: {description: The server's address., type: str}
            full_size_bytes: {description: 'Size of the full-size packets, IP header included, in bytes.', type: int}
            full_size_received: {description: Number of replies to full-size packets; null when none could be sent., type: int}
            sent: {description: 'Number of pings sent: full-size ones, or small ones if those all failed.', type: int}
            received: {description: Number of replies received., type: int}
            rtt_avg_ms: {description: 'Mean round trip, in milliseconds.', type: float}
            started_s: {description: 'When the pings began, in seconds since 1970 by the host''s clock.', type: float}
        path_probes:
          description: The path probes that it sent in each tunnel zone; empty without Python or root.
          type: list
          elements: dict
          contains:
            address: {description: Its tunnel address., type: str}
            port: {description: The UDP port that they were sent to., type: int}
            size_bytes: {description: 'Size of the full-size ones, IP header included, in bytes.', type: int}
            is_slow: {description: 'Whether they confirm earlier ones, so the flows were repeated slowly, and the best
                ones too.', type: bool}
            was_listening: {description: Whether the host counted the probes of its peers., type: bool}
            peers:
              description: The first series, by peer.
              type: list
              elements: dict
              contains:
                address: {description: The peer's tunnel address., type: str}
                flows: {description: 'Number of flows that were sent, each from another source port.', type: int}
                lossy_flows: {description: Number of those that lost a packet., type: int}
                dead_flows: {description: 'Number of those that lost all. Without a report from the peer, that is every
                    flow.', type: int}
            flows:
              description: The flows that were repeated.
              type: list
              elements: dict
              contains:
                peer: {description: The peer's tunnel address., type: str}
                source_port: {description: The flow's UDP source port., type: int}
                link: {description: The interface by which it leaves., type: str}
                sent: {description: Number of packets of each size in the repetition., type: int}
                small_received: {description: Number of small ones that arrived., type: int}
                large_received: {description: Number of full-size ones that arrived., type: int}
                hops: {description: The address of the router at each hop; null where none replied., type: list, elements: str}
        connectivity:
          description: The results of the connectivity playbook.
          type: dict
          contains:
            endpoints:
              description: The endpoints on the test's two bridges, then any on the external network.
              type: list
              elements: dict
              contains:
                address: {description: Its IP address., type: str}
                plugged_ms: {description: 'Until its interface was in the datapath, in milliseconds.', type: float}
                arp_ms: {description: 'Until its gateway answered ARP, in milliseconds.', type: float}
                dhcp_ms: {description: 'Until DHCP made an offer, in milliseconds; only on the first bridge.', type: float}
                offered: {description: The address in that offer., type: str}
                mtu: {description: 'The MTU in that offer, in bytes.', type: int}
            probes:
              description: What it sent; null if it did not finish.
              type: list
              elements: dict
              contains:
                address: {description: The peer's first endpoint; the host's own for the probe that needs no tunnel.,
                  type: str}
                flows: {description: Number of flows in the last batch of numbered datagrams., type: int}
                times:
                  description: The round trip of each probe; null if no attempt was answered.
                  type: dict
                  contains:
                    udp_ms: {description: 'UDP across the bridge, in milliseconds.', type: float}
                    ping_ms: {description: 'A ping across the bridge, in milliseconds.', type: float}
                    tcp_ms: {description: 'A TCP connection across the bridge, in milliseconds.', type: float}
                    routed_udp_ms: {description: 'UDP through the router, in milliseconds.', type: float}
                    routed_ping_ms: {description: 'A ping through the router, in milliseconds.', type: float}
                    routed_tcp_ms: {description: 'A TCP connection through the router, in milliseconds.', type: float}
                    full_size_ms: {description: 'A datagram that fills the MTU, in milliseconds.', type: float}
                    bulk_ms: {description: 'A TCP connection with 20 kB of data, in milliseconds.', type: float}
                    reply_ms: {description: 'A datagram whose reply passes the filter only with flow state, in milliseconds.',
                      type: float}
                established_ms: {description: 'The shortest round trip of a last flow, which goes on while it is slow,
                    in milliseconds.', type: float}
            batches:
              description: What it received; null unless it listened to the end.
              type: list
              elements: dict
              contains:
                address: {description: The sender's endpoint., type: str}
                flows: {description: 'Number of flows that were sent, which identifies the batch.', type: int}
                flows_seen: {description: Number of flows of which anything arrived., type: int}
                first_packets: {description: Number of flows whose first datagram arrived., type: int}
                packets: {description: Number of datagrams that arrived., type: int}
            forbidden_from: {description: The endpoints from which a datagram arrived that the filter must drop., type: list,
              elements: str}
            outside:
              description: The test of the gateways; null on hosts that had no part in it.
              type: dict
              contains:
                target: {description: What was probed; null if nothing was., type: str}
                answer_ms: {description: 'The round trip, in milliseconds; null without an answer.', type: float}
                error: {description: Why the endpoint could not be set up., type: str}
                answered: {description: 'The connections that were answered, by source port or ping identifier.', type: list,
                  elements: int}
                lost: {description: The connections that were not answered., type: list, elements: int}
                is_erratic: {description: Whether many connections had the opposite result when they were repeated after
                    a loss., type: bool}
            uplinks:
              description: The connections of the gateway test that were seen on the host's uplinks.
              type: list
              elements: dict
              contains:
                interface: {description: Its name., type: str}
                requests: {description: 'The test connections that left by it, by source port or ping identifier.', type: list,
                  elements: int}
                replies: {description: The test connections whose reply came in by it., type: list, elements: int}
        watch:
          description: What the playbook watch sampled once a second.
          type: list
          elements: dict
          contains:
            kind: {description: 'What it is: path, tunnel, full_size, link, process, zookeeper, quorum, session or bgp.',
              type: str}
            name: {description: 'The address, interface or program; empty if the host has only one of the kind.', type: str}
            start_s: {description: 'When sampling began, in seconds since 1970 by the controller''s clock.', type: float}
            end_s: {description: 'When it ended, likewise.', type: float}
            samples: {description: Number of samples that gave a result., type: int}
            bad_samples: {description: Number of samples that showed a failure., type: int}
            episodes:
              description: When it was bad.
              type: list
              elements: dict
              contains:
                start_s: {description: 'When it began, in seconds since 1970 by the controller''s clock.', type: float}
                end_s: {description: 'When it ended, likewise.', type: float}
                samples: {description: Number of bad samples in it., type: int}
                state: {description: 'How it began: lost, down, silent, not_serving, stopped or gone.', type: str}
        bindings:
          description:
            - The host's port bindings, if O(gather_subset) names them.
            - Same fields as RV(midonet.diagnostics.host_bindings_info#module:bindings).
          type: list
          elements: dict
        about: {description: 'How complete each subsystem''s data is, as in RV(midonet.diagnostics.datapath_info#module:about).',
          type: dict}
      sample:
        host:
          name: compute1
          groups: [compute]
          without_agent: []
          address: null
          generation: v5
          answer: complete
          answer_reason: ''
          missing: []
          lost_samples: []
          broken: null
          hostname: compute1
          kernel: 7.3.0-fc-v793
          uptime_s: 17026.9
          os_id: debian
          os_version: '12'
          uid: 0
        datapath:
          name: midonet
          index: 5
          flows: 0
          hits: 0
          lost: 0
          misses: 3
          ports:
            - {number: 0, name: midonet, kind: internal, rx_packets: 0, tx_packets: 0, rx_bytes: 0, tx_bytes: 0, rx_errors: 0,
              tx_errors: 0, rx_dropped: 0, tx_dropped: 0, delta: null}
          linux_bridges: null
          open_vswitch: null
          exists: true
          delta: null
          samples:
            - {started_s: 1798315974.0, duration_s: 0.97}
        about:
          host:
            state: known
            reason: ''
            gaps: []
            evidence: [underlay.system]
            cut: []
            unfinished: []
            unread: 0
            crash: null
          datapath:
            state: known
            reason: ''
            gaps: []
            evidence: [overlay.datapath]
            cut: []
            unfinished: []
            unread: 0
            crash: null
"""

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._host import subsets
from ..module_utils._host.collector import on_host


def main() -> None:
    """Collect the facts on the host itself.

    Only gather_facts runs this code, on a host with Python. An ordinary task runs the action plugin of the same name instead.
    """
    module = AnsibleModule(argument_spec=subsets.ARGUMENTS, supports_check_mode=True)
    try:
        facts = on_host.facts(module.params["gather_subset"], module.params["gather_timeout"])
    except ValueError as error:
        module.fail_json(msg=str(error))
    module.exit_json(changed=False, ansible_facts={"midonet": facts})


if __name__ == "__main__":
    main()
