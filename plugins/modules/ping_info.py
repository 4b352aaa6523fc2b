#!/usr/bin/python
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: ping_info
short_description: Ping peers with small and full-size packets
author:
  - the MidoNet diagnostics authors (!UNKNOWN)
version_added: 1.0.0
description:
  - Sends each peer twenty small pings (five per second) and two full-size pings that may not be fragmented. This distinguishes
    a broken path from one whose MTU is too small for tunnels.
  - Makes two calls. The first reads addresses, interfaces and routes to find defaults for O(source) and O(payload_bytes).
  - Returns the current state without checking it. For checks, use C(midonet.diagnostics.troubleshoot).
  - The result has the same structure for all tool versions. Values that are not available are null.
options:
  peers:
    description:
      - IPv4 addresses, or hosts or groups of the inventory. A group stands for its hosts other than the one that pings.
      - A host is pinged at its tunnel address. To find it, two more calls read the hosts and tunnel zones from NSDB.
      - If a host is in no tunnel zone, or NSDB cannot be read, its address in the inventory is used. RV(peers) says which was pinged.
    type: list
    elements: str
    required: true
  source:
    description: The source address. Defaults to the address that the host uses to reach the first of O(peers).
    type: str
  payload_bytes:
    description:
      - The payload of full-size pings, in bytes (each packet is 28 bytes longer). Defaults to the largest that fits the
        interface of O(source).
    type: int
notes:
  - Runs the commands C(underlay.ip_addr), C(underlay.ip_link), C(underlay.ip_route), C(underlay.ping), C(underlay.ping_full_size).
seealso:
  - module: midonet.diagnostics.tunnel_zone_info
  - module: midonet.diagnostics.midonet_facts
extends_documentation_fragment:
  - midonet.diagnostics.attributes
  - midonet.diagnostics.attributes.host
  - midonet.diagnostics.attributes.actiongroup_info
  - midonet.diagnostics.attributes.query
"""

EXAMPLES = r"""
- name: Send packets to other hosts
  midonet.diagnostics.ping_info:
    peers: [172.16.2.43, 172.16.2.44]  # or hosts and groups: [compute3, gateway]
  become: true
  register: result

- name: Assert that full-size packets arrive
  ansible.builtin.assert:
    that: result.probes.ping_full_size | selectattr('loss_ratio', 'gt', 0) | list | length == 0

- name: Show the addresses that were pinged
  ansible.builtin.debug:
    var: result.peers

- name: Show peers with a lower path MTU
  ansible.builtin.debug:
    msg: "{{ item.peer }}: {{ item.error }}, MTU {{ item.path_mtu }}"
  loop: "{{ result.probes.ping_full_size | selectattr('error') }}"
"""

RETURN = r"""
peers:
  description: The addresses that were pinged.
  returned: when the host responded
  type: list
  elements: dict
  contains:
    name: {description: The host's name in the inventory; null for a peer that was given as an address., type: str}
    address: {description: The address., type: str}
    origin: {description: 'Where the address comes from. One of V(given), V(tunnel_zone), V(inventory).', type: str}
  sample:
    - {name: null, address: 172.16.2.44, origin: given}
probes:
  description: Results of pinging the tunnel peers. Null if unavailable; RV(about) says why.
  returned: when the host responded
  type: dict
  contains:
    ping:
      description: Small packets, by peer.
      type: list
      elements: dict
      contains:
        peer: {description: The peer's address., type: str}
        payload_bytes: {description: Bytes of payload in each ICMP message; the packet is 28 bytes longer., type: int}
        sent: {description: Number of packets sent., type: int}
        received: {description: Number of replies., type: int}
        duplicates: {description: Number of further replies to the same packets., type: int}
        loss_ratio: {description: Share of packets without a reply (0 to 1)., type: float}
        rtt_avg_ms: {description: 'Mean round trip, in milliseconds.', type: float}
        error: {description: 'frag_needed: a router on the path cannot pass the packet; message_too_long: the host itself
            cannot send it; unreachable: no route or no answer to ARP; failed: ping could not run; null: none was reported.',
          type: str}
        path_mtu: {description: 'The MTU reported in the error, in bytes; null without one.', type: int}
        answered_again: {description: 'Whether it got no reply, but another ping to the same peer did, perhaps over another
            path.', type: bool}
    ping_full_size:
      description: Full-size packets with the don't-fragment bit, by peer.
      type: list
      elements: dict
      contains:
        peer: {description: The peer's address., type: str}
        payload_bytes: {description: Bytes of payload in each ICMP message; the packet is 28 bytes longer., type: int}
        sent: {description: Number of packets sent., type: int}
        received: {description: Number of replies., type: int}
        duplicates: {description: Number of further replies to the same packets., type: int}
        loss_ratio: {description: Share of packets without a reply (0 to 1)., type: float}
        rtt_avg_ms: {description: 'Mean round trip, in milliseconds.', type: float}
        error: {description: 'frag_needed: a router on the path cannot pass the packet; message_too_long: the host itself
            cannot send it; unreachable: no route or no answer to ARP; failed: ping could not run; null: none was reported.',
          type: str}
        path_mtu: {description: 'The MTU reported in the error, in bytes; null without one.', type: int}
    arping:
      description: ARP probes of on-link peers that did not answer pings; null without a second round.
      type: list
      elements: dict
      contains:
        link: {description: The interface., type: str}
        sent: {description: Number of requests sent., type: int}
        received: {description: Number of ARP replies., type: int}
        macs: {description: MAC addresses that replied. More than one indicates a duplicate address., type: list, elements: str}
        peer: {description: The peer's address., type: str}
    paths:
      description: Traced paths to peers that did not answer full-size pings; null without a second round.
      type: list
      elements: dict
      contains:
        path_mtu_bytes: {description: 'The path MTU reported by routers, in bytes.', type: int}
        reached: {description: Whether the probe reached the peer., type: bool}
        hops: {description: The address of each hop; null for hops that did not reply., type: list, elements: str}
        error: {description: 'The last error reported by a hop: host_unreachable, network_unreachable, prohibited, …',
          type: str}
        peer: {description: The peer's address., type: str}
    started_s: {description: 'When the small pings began, in seconds since 1970 by the host''s clock.', type: float}
  sample:
    ping:
      - {peer: 172.16.2.46, payload_bytes: 56, sent: 20, received: 20, duplicates: 0, loss_ratio: 0.0, rtt_avg_ms: 0.033,
        error: null, path_mtu: null, answered_again: false}
    ping_full_size:
      - {peer: 172.16.2.45, payload_bytes: 1472, sent: 2, received: 2, duplicates: 0, loss_ratio: 0.0, rtt_avg_ms: 0.052,
        error: null, path_mtu: null}
    arping:
      - peer: 172.16.1.42
        link: eth1
        sent: 2
        received: 0
        macs: []
    paths:
      - peer: 172.16.1.42
        path_mtu_bytes: 1500
        reached: false
        hops: [null, 172.16.1.41]
        error: host_unreachable
    started_s: 1798315994.0
about:
  description:
    - How complete the data is, and where it came from.
    - Same fields as RV(midonet.diagnostics.nsdb_info#module:about).
  returned: when the host responded
  type: dict
"""

# `make generate` updates RETURN and the list of commands. The action plugin of the same name does the work.
