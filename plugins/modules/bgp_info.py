#!/usr/bin/python
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: bgp_info
short_description: The BGP routers and sessions of a MidoNet gateway
author:
  - the MidoNet diagnostics authors (!UNKNOWN)
version_added: 1.0.0
description:
  - Queries Quagga or FRR in the agent's BGP namespaces and returns their sessions, addresses, interfaces and BGP tables.
  - Of a long table, only the first thousand lines and the router's own networks are read. O(prefix) finds any other network.
  - Passwords in the configuration are removed on the host.
  - Returns the current state without checking it. For checks, use C(midonet.diagnostics.troubleshoot).
  - The result has the same structure for all tool versions. Values that are not available are null.
options:
  prefix:
    description:
      - An IPv4 prefix such as V(198.51.100.0/24). Its paths are returned under C(paths) in RV(bgp.routers), however large
        the table is.
    type: str
notes:
  - Runs the commands C(bgp.addresses), C(bgp.config), C(bgp.files), C(bgp.links), C(bgp.log), C(bgp.namespaces), C(bgp.neighbours),
    C(bgp.paths), C(bgp.routes), C(bgp.sessions), C(bgp.summary), C(bgp.zebra).
seealso:
  - module: midonet.diagnostics.midonet_facts
extends_documentation_fragment:
  - midonet.diagnostics.attributes
  - midonet.diagnostics.attributes.host
  - midonet.diagnostics.attributes.actiongroup_info
  - midonet.diagnostics.attributes.query
"""

EXAMPLES = r"""
- name: Inspect the BGP sessions of every gateway
  midonet.diagnostics.bgp_info:
  become: true
  register: result

- name: Assert that every session is established
  ansible.builtin.assert:
    that: item.1.state == 'established'
    quiet: true
  loop: "{{ result.bgp.routers | selectattr('peers') | subelements('peers') }}"
  loop_control:
    label: "{{ item.0.namespace }} {{ item.1.address }}"

- name: Assert that a peer provides a default route
  ansible.builtin.assert:
    that: best | length > 0
  vars:
    best: "{{ result.bgp.routers | map(attribute='routes') | select | map(attribute='default') | flatten | selectattr('best') | list }}"

- name: Look for the paths to one network
  midonet.diagnostics.bgp_info:
    prefix: 198.51.100.0/24
  become: true
  register: result

- name: Show their next hops
  ansible.builtin.debug:
    msg: "{{ result.bgp.routers | map(attribute='paths') | select | flatten | map(attribute='next_hop') | list }}"
"""

RETURN = r"""
bgp:
  description: The BGP routers that the agent runs on this gateway. Null if unavailable; RV(about) says why.
  returned: when the host responded
  type: dict
  contains:
    software: {description: 'The routing software in use. One of V(quagga), V(frr).', type: str}
    routers:
      description: One per network namespace.
      type: list
      elements: dict
      contains:
        namespace: {description: The network namespace., type: str}
        daemon_pids: {description: PIDs of its BGP daemons; null without root., type: list, elements: int}
        links:
          description: Interfaces in the namespace.
          type: list
          elements: dict
          contains:
            name: {description: Name., type: str}
            admin_up: {description: Whether it is enabled., type: bool}
            carrier: {description: Whether it has a carrier., type: bool}
            oper_state: {description: The kernel's operational state., type: str}
            addresses: {description: 'Its addresses, in CIDR notation.', type: list, elements: str}
        addresses: {description: 'Addresses in the namespace, in CIDR notation.', type: list, elements: str}
        router_id: {description: BGP identifier., type: str}
        local_as: {description: Its AS number., type: int}
        peers:
          description: Its sessions; null if not reported.
          type: list
          elements: dict
          contains:
            address: {description: The peer's address., type: str}
            family: {description: Address family as the daemon prints it; null for IPv4 in Quagga., type: str}
            remote_as: {description: The peer's AS number., type: int}
            state: {description: 'State of the session. One of V(idle), V(idle_admin), V(idle_max_prefixes), V(connect),
                V(active), V(open_sent), V(open_confirm), V(established), V(clearing), V(deleted), V(restarting).', type: str}
            policy_blocked: {description: Whether prefixes are held back because no policy is configured; null when the
                session is not established., type: bool}
            prefixes_received: {description: Number of prefixes accepted from the peer; null when the session is not established.,
              type: int}
            prefixes_sent: {description: Number of prefixes announced to the peer; only newer FRR reports it., type: int}
            uptime_s: {description: 'Time in this state, in seconds; null: never established.', type: int}
            neighbour_state: {description: 'The peer''s entry in the neighbour table of the namespace (reachable, stale,
                failed, incomplete, …), absent when there is none; null if unknown.', type: str}
        sessions:
          description: Sessions in detail; null if unavailable.
          type: list
          elements: dict
          contains:
            address: {description: The peer's address., type: str}
            state: {description: 'Session state, or restarting during a graceful restart of the peer. One of V(idle),
                V(idle_admin), V(idle_max_prefixes), V(connect), V(active), V(open_sent), V(open_confirm), V(established),
                V(clearing), V(deleted), V(restarting).', type: str}
            hold_time_s: {description: 'Hold time in effect, in seconds.', type: int}
            keepalive_s: {description: 'Keepalive interval in effect, in seconds.', type: int}
            configured_hold_time_s: {description: 'Hold time configured here, in seconds; FRR only.', type: int}
            configured_keepalive_s: {description: 'Keepalive interval configured here, in seconds; FRR only.', type: int}
            connect_retry_s: {description: 'Connect retry interval, in seconds; FRR only.', type: int}
            accepted_prefixes: {description: Number of prefixes accepted., type: int}
            in_queue: {description: Number of messages in the input queue., type: int}
            out_queue: {description: Number of messages in the output queue., type: int}
            opens_received: {description: Number of OPEN messages received since startup., type: int}
            notifications_sent: {description: Number of notifications sent since startup., type: int}
            notifications_received: {description: Number of notifications received since startup., type: int}
            connections_established: {description: Number of sessions established since startup., type: int}
            connections_dropped: {description: Number of sessions lost since startup., type: int}
            last_reset_s: {description: 'Time since the last reset, in seconds; null if never reset.', type: int}
            last_reset_reason: {description: 'The reason as the daemon prints it, with any shutdown message from the peer
                in quotes.', type: str}
            local_as: {description: The AS number that the daemon uses towards the peer., type: int}
            password: {description: Whether the session is protected by a password; null if not reported., type: bool}
        filters_out: {description: 'Whether a session has an outbound prefix list, filter or route map; null if unavailable.',
          type: bool}
        routes:
          description: The daemon's table; null if unavailable.
          type: dict
          contains:
            networks: {description: Number of networks in the table., type: int}
            paths: {description: Number of paths in the table., type: int}
            complete: {description: Whether the whole table was seen., type: bool}
            default:
              description: Paths for the default route or 0.0.0.0/1.
              type: list
              elements: dict
              contains: &id001
                network: {description: The network in CIDR notation., type: str}
                next_hop: {description: The next hop., type: str}
                valid: {description: Whether the path is valid., type: bool}
                best: {description: 'Whether it is the best path, and so the one in use.', type: bool}
                multipath: {description: 'Whether it is a multipath route, used alongside the best one.', type: bool}
                internal: {description: Whether it was learned from a peer of the same AS., type: bool}
                dampened: {description: Whether it is held back because it has been flapping., type: bool}
                metric: {description: Its multi-exit discriminator., type: int}
                local_preference: {description: Its local preference; higher is better., type: int}
                weight: {description: Its weight; 32768 for a network that this router originates., type: int}
                as_path: {description: 'The AS path, as printed.', type: str}
                origin: {description: 'igp, egp or incomplete.', type: str}
            own:
              description: Networks that this router originates.
              type: list
              elements: dict
              contains: *id001
            table:
              description: All paths if the table is complete. Otherwise its first thousand lines, and the router's own
                networks.
              type: list
              elements: dict
              contains: *id001
        zebra:
          description: The routing daemons and all their routes; null if not requested.
          type: dict
          contains:
            software: {description: 'The routing software. One of V(quagga), V(frr).', type: str}
            version: {description: Its release., type: str}
            complete: {description: Whether all routes were seen., type: bool}
            routes:
              description: One route per network and source.
              type: list
              elements: dict
              contains:
                network: {description: The network in CIDR notation., type: str}
                protocol: {description: 'The route''s source, such as kernel, connected, static or bgp.', type: str}
                selected: {description: Whether it is the selected route for its network., type: bool}
                distance: {description: Its administrative distance; lower is better., type: int}
                metric: {description: Its metric; lower is better., type: int}
                up_s: {description: Its age in seconds., type: int}
                next_hops:
                  description: Its next hops.
                  type: list
                  elements: dict
                  contains:
                    address: {description: The gateway; null when directly connected., type: str}
                    link: {description: The interface., type: str}
                    installed: {description: Whether it is in the kernel's table., type: bool}
                    discards: {description: 'The discard type (blackhole, unreachable, …); null for a normal route.',
                      type: str}
        paths:
          description: Paths to the requested prefix; null if not requested or not found.
          type: list
          elements: dict
          contains: *id001
        configured:
          description: The running configuration; null if not reported.
          type: dict
          contains:
            vrf: {description: Its VRF; null for the default one., type: str}
            local_as: {description: Its AS number., type: int}
            neighbours:
              description: Configured peers that exchange IPv4 routes.
              type: list
              elements: dict
              contains:
                address: {description: The peer's address., type: str}
                remote_as: {description: The peer's AS number; null for "external" and "internal"., type: int}
                shutdown: {description: Whether it is administratively shut down., type: bool}
            networks: {description: Prefixes configured for announcement., type: list, elements: str}
            denials:
              description: Filters that are certain to block an announced prefix or the incoming default route.
              type: list
              elements: dict
              contains:
                peer: {description: The peer's address., type: str}
                direction: {description: in or out., type: str}
                network: {description: The network in CIDR notation., type: str}
                filter: {description: 'The kind and name of the filter, such as prefix-list PUBLIC.', type: str}
        timed_out: {description: Whether vtysh waited for this daemon until its timeout., type: bool}
        has_router: {description: Whether the daemon has a BGP router configured; null if it did not respond., type: bool}
    namespaces: {description: 'All network namespaces of the host, sorted; null when they were not listed.', type: list,
      elements: str}
    log:
      description:
        - Summary of the daemons' recent logs; null if they were not read.
        - Same fields as RV(midonet.diagnostics.zookeeper_info#module:zookeeper.log).
      type: dict
    files:
      description: Configuration files of the routing daemons; null if not requested.
      type: dict
      contains:
        files: {description: The files that were found., type: list, elements: str}
        daemons: {description: 'Daemons that the host starts on its own, outside of the agent''s namespaces.', type: list,
          elements: str}
        vtysh_enable: {description: Whether vtysh manages the configuration., type: bool}
        default_password: {description: Whether a vty still has MidoNet's default password; null if no file sets one.,
          type: bool}
  sample:
    software: frr
    routers:
      - namespace: bgp-b1f0437
        daemon_pids: [104]
        links:
          - name: lo
            admin_up: true
            carrier: true
            oper_state: UNKNOWN
            addresses: [127.0.0.1/8, '::1/128']
        addresses: [127.0.0.1/8, '::1/128', 203.0.113.31/24, 'fe80::dc1f:69ff:feb4:4438/64']
        router_id: 203.0.113.31
        local_as: 64513
        peers:
          - {address: 203.0.113.2, family: IPv4 Unicast, remote_as: 64512, state: established, policy_blocked: false,
            prefixes_received: 2, prefixes_sent: 3, uptime_s: 742, neighbour_state: reachable}
        sessions:
          - {address: 203.0.113.2, state: established, hold_time_s: 9, keepalive_s: 3, configured_hold_time_s: 9, configured_keepalive_s: 3,
            connect_retry_s: 120, accepted_prefixes: 2, in_queue: 0, out_queue: 0, opens_received: 1, notifications_sent: 0,
            notifications_received: 0, connections_established: 1, connections_dropped: 0, last_reset_s: 744, last_reset_reason: Waiting
              for peer OPEN, local_as: 64513, password: false}
        filters_out: false
        routes:
          networks: 3
          paths: 3
          complete: true
          default:
            - {network: 0.0.0.0/0, valid: true, best: true, multipath: false, internal: false, dampened: false, next_hop: 203.0.113.2,
              metric: 0, local_preference: null, weight: 0, as_path: '64512', origin: igp}
          own:
            - {network: 198.51.100.0/24, valid: true, best: true, multipath: false, internal: false, dampened: false,
              next_hop: 0.0.0.0, metric: 0, local_preference: null, weight: 32768, as_path: '', origin: igp}
          table:
            - {network: 0.0.0.0/0, valid: true, best: true, multipath: false, internal: false, dampened: false, next_hop: 203.0.113.2,
              metric: 0, local_preference: null, weight: 0, as_path: '64512', origin: igp}
        paths: null
        zebra: null
        configured:
          vrf: null
          local_as: 64513
          neighbours:
            - {address: 203.0.113.2, remote_as: 64512, shutdown: false}
          networks: [198.51.100.0/24]
          denials: []
        timed_out: false
        has_router: true
    namespaces: [bgp-b1f0437]
    log:
      files: [/var/log/midolman/quagga.2605.bgp-b1f0437.203.0.113.31/bgpd.log]
      unread_files: []
      reaches_back_s: null
      errors: 0
      warnings: 0
      errors_last_hour: 0
      warnings_last_hour: 0
      last_entry_age_s: null
      last_error_age_s: null
      signatures: []
      loggers: []
      newest: []
      last_burst: []
      messages: []
    files: null
about:
  description:
    - How complete the data is, and where it came from.
    - Same fields as RV(midonet.diagnostics.nsdb_info#module:about).
  returned: when the host responded
  type: dict
"""

# `make generate` updates RETURN and the list of commands. The action plugin of the same name does the work.
