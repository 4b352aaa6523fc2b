#!/usr/bin/python
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: datapath_info
short_description: The kernel datapath of a MidoNet host
author:
  - the MidoNet diagnostics authors (!UNKNOWN)
version_added: 1.0.0
description:
  - Returns the datapath with its ports and counters. The host's Python queries the kernel; if it cannot, C(mm-dpctl), a Java program, is
    run.
  - Returns the current state without checking it. For checks, use C(midonet.diagnostics.troubleshoot).
  - The result has the same structure for all tool versions. Values that are not available are null.
notes:
  - Runs the commands C(overlay.datapath), C(overlay.open_vswitch), C(overlay.upcalls).
seealso:
  - module: midonet.diagnostics.flows_info
  - module: midonet.diagnostics.host_bindings_info
  - module: midonet.diagnostics.midonet_facts
extends_documentation_fragment:
  - midonet.diagnostics.attributes
  - midonet.diagnostics.attributes.host
  - midonet.diagnostics.attributes.actiongroup_info
  - midonet.diagnostics.attributes.query
"""

EXAMPLES = r"""
- name: Inspect the datapath of every compute host
  midonet.diagnostics.datapath_info:
  become: true
  register: result

- name: Show hosts whose datapath loses packets
  ansible.builtin.debug:
    msg: "{{ result.datapath.lost }} packets lost"
  when: (result.datapath.lost or 0) > 0

- name: Show the ports to VMs
  ansible.builtin.debug:
    msg: "{{ result.datapath.ports | selectattr('name', 'match', 'tap') | map(attribute='name') | list }}"
  when: result.datapath.exists
"""

RETURN = r"""
datapath:
  description: The kernel datapath that carries all virtual traffic. Null if unavailable; RV(about) says why.
  returned: when the host responded
  type: dict
  contains:
    name: {description: Its name., type: str}
    index: {description: Its interface index., type: int}
    flows: {description: Number of installed flows., type: int}
    hits: {description: Number of packets that matched a flow since the datapath was created., type: int}
    lost: {description: Number of upcalls that did not reach the agent since the datapath was created., type: int}
    misses: {description: Number of packets that matched no flow since the datapath was created., type: int}
    linux_bridges:
      description: Linux bridges; null if not requested, or if brctl or the bridge module is missing.
      type: list
      elements: dict
      contains:
        name: {description: Its name., type: str}
        ports: {description: Names of its interfaces., type: list, elements: str}
    open_vswitch:
      description: Output of ovs-vsctl; null if it is missing or was not run.
      type: dict
      contains:
        version: {description: Its release., type: str}
        bridges:
          description: Bridges managed by ovs-vswitchd.
          type: list
          elements: dict
          contains:
            name: {description: Its name., type: str}
            ports: {description: Names of its ports., type: list, elements: str}
            errors:
              description: Interfaces that could not be opened.
              type: list
              elements: dict
              contains:
                interface: {description: The interface., type: str}
                error: {description: The error from Open vSwitch., type: str}
    exists: {description: Whether the datapath exists., type: bool}
    ports:
      description: Its ports; null when there is no datapath.
      type: list
      elements: dict
      contains:
        number: {description: Port number in the datapath., type: int}
        name: {description: The port or interface name., type: str}
        kind: {description: 'The port type, such as internal, netdev (an interface), gre or vxlan.', type: str}
        rx_packets: {description: Number of packets received since the port was created., type: int}
        tx_packets: {description: Number of packets sent since the port was created., type: int}
        rx_bytes: {description: Bytes received since the port was created., type: int}
        tx_bytes: {description: Bytes sent since the port was created., type: int}
        rx_errors: {description: Number of receive errors since the port was created., type: int}
        tx_errors: {description: Number of transmit errors since the port was created., type: int}
        rx_dropped: {description: Number of receive drops since the port was created., type: int}
        tx_dropped: {description: Number of transmit drops since the port was created., type: int}
        delta:
          description: Counter deltas between the two samples; null without a second sample or after a reset.
          type: dict
          contains:
            seconds: {description: 'Time between the two samples, in seconds.', type: float}
            rx_packets: {description: Number of packets received between the samples., type: int}
            rx_bytes: {description: Bytes received between the samples., type: int}
            rx_errors: {description: Number of receive errors between the samples., type: int}
            rx_dropped: {description: Number of receive drops and misses between the samples., type: int}
            rx_missed: {description: Number of those of them that the card missed for lack of buffers; null if it does
                not count them., type: int}
            rx_multicast: {description: Number of multicast packets received between the samples; null for a datapath's
                port., type: int}
            tx_packets: {description: Number of packets sent between the samples., type: int}
            tx_bytes: {description: Bytes sent between the samples., type: int}
            tx_errors: {description: Number of transmit errors between the samples., type: int}
            tx_dropped: {description: Number of transmit drops between the samples., type: int}
            error_ratio: {description: 'The share of packets with errors, in both directions (0 to 1).', type: float}
            drop_ratio: {description: 'The share of dropped packets, in both directions (0 to 1).', type: float}
    delta:
      description: Datapath counter deltas between the two samples; null without a second sample or after a reset.
      type: dict
      contains:
        seconds: {description: 'Time between the two samples, in seconds.', type: float}
        hits: {description: Number of packets that matched a flow in that time., type: int}
        lost: {description: Number of packets lost before they reached the agent in that time., type: int}
        misses: {description: Number of packets that matched no flow in that time., type: int}
        lost_ratio: {description: Lost upcalls as a share of flow misses (0 to 1); 0 without misses., type: float}
        flows: {description: The change in the number of installed flows., type: int}
        sent_packets: {description: Number of packets that all ports sent in that time; null if ports came or went., type: int}
    samples:
      description: When the counters and flows were read.
      type: list
      elements: dict
      contains:
        started_s: {description: 'When the query started by the host''s clock, in seconds since 1970-01-01 UTC.', type: float}
        duration_s: {description: 'How long the query took, in seconds.', type: float}
  sample:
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
upcalls:
  description: How the datapath hands packets without a flow to the agent. Null if unavailable; RV(about) says why.
  returned: when the host responded
  type: dict
  contains:
    user_features: {description: 'The datapath''s user features, as a bit mask.', type: int}
    per_cpu: {description: 'Whether upcalls are dispatched per CPU. The agent listens per port, so it then receives none.',
      type: bool}
  sample: {user_features: 1, per_cpu: false}
tunnels:
  description: Traffic to and from each tunnel peer, from the datapath's flows. Idle flows expire after a minute or more.
    Null if unavailable; RV(about) says why.
  returned: when the host responded
  type: dict
  contains:
    flows: {description: Number of flows that were summed., type: int}
    seconds: {description: Time between the two samples; null without a second one., type: float}
    peers:
      description: One entry for each peer and direction.
      type: list
      elements: dict
      contains:
        address: {description: Tunnel address of the peer., type: str}
        direction: {description: 'to: sent to the peer; from: received from it.', type: str}
        flows: {description: Number of flows., type: int}
        packets: {description: Total packets in these flows., type: int}
        bytes: {description: Total bytes in these flows., type: int}
        large_packets: {description: Number of packets in flows that average at least 1200 bytes per packet., type: int}
        largest_mean_bytes: {description: 'The highest mean packet size of any flow, in bytes.', type: int}
        dropped_packets: {description: Number of packets in drop flows., type: int}
        last_used_ms: {description: 'When any of the flows was last used, in milliseconds since boot; 0 if never.', type: int}
        idle_s: {description: 'Seconds since any of the flows was last used, negative if during the dump; null if never.',
          type: float}
        delta:
          description: Traffic between the two samples (a lower bound); null without a second sample.
          type: dict
          contains:
            active: {description: Whether a packet used one of the flows in that time; null if unknown because flows expired.,
              type: bool}
            packets: {description: Number of packets in that time., type: int}
            bytes: {description: Bytes in that time., type: int}
            large_packets: {description: Number of new packets in flows that average at least 1200 bytes per packet.,
              type: int}
            dropped_packets: {description: Number of new packets in drop flows., type: int}
            intact: {description: 'Whether no total has fallen. A flow that ends takes its counters with it, which an
                increase in others can hide.', type: bool}
            idle_before_s: {description: 'idle_s at the first sample, in seconds; null if no flow had been used.', type: float}
    drops:
      description: Flows that drop packets from local ports.
      type: dict
      contains: &id001
        ports: {description: 'The five ports with the most packets, by name, or by number when they have none.', type: list,
          elements: str}
        packets: {description: Number of packets on all ports between the samples., type: int}
    dead_ends:
      description: Flows that output to ports which the datapath no longer has.
      type: dict
      contains: *id001
    key_drops:
      description: Tunnel packets dropped between the samples, by key; null unless both list all their keys.
      type: list
      elements: dict
      contains:
        address: {description: Tunnel address of the peer., type: str}
        key: {description: 'The tunnel key, which identifies a virtual port.', type: int}
        packets: {description: Number of dropped packets; a lower bound., type: int}
  sample:
    flows: 0
    seconds: null
    peers: []
    drops: null
    dead_ends: null
    key_drops: null
about:
  description:
    - How complete each subsystem's data is, and where it came from.
    - Each entry has the fields of RV(midonet.diagnostics.nsdb_info#module:about).
  returned: when the host responded
  type: dict
  contains:
    datapath: {description: Status of the subsystem C(datapath)., type: dict}
    upcalls: {description: Status of the subsystem C(upcalls)., type: dict}
    tunnels: {description: Status of the subsystem C(tunnels)., type: dict}
"""

# `make generate` updates RETURN and the list of commands. The action plugin of the same name does the work.
