#!/usr/bin/python
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: firewall_info
short_description: The firewall of a host
author:
  - the MidoNet diagnostics authors (!UNKNOWN)
version_added: 1.0.0
description:
  - Returns the iptables and nftables rules in a common format.
  - Returns the current state without checking it. For checks, use C(midonet.diagnostics.troubleshoot).
  - The result has the same structure for all tool versions. Values that are not available are null.
notes:
  - Runs the commands C(underlay.firewall), C(underlay.firewalld).
seealso:
  - module: midonet.diagnostics.midonet_facts
extends_documentation_fragment:
  - midonet.diagnostics.attributes
  - midonet.diagnostics.attributes.host
  - midonet.diagnostics.attributes.actiongroup_info
  - midonet.diagnostics.attributes.query
"""

EXAMPLES = r"""
- name: Inspect the firewall
  midonet.diagnostics.firewall_info:
  become: true
  register: result

- name: Show drop and reject rules
  ansible.builtin.debug:
    msg: "{{ result.firewall.rules | selectattr('target', 'in', ['DROP', 'REJECT']) | map(attribute='text') | list }}"
  when: result.firewall is not none
"""

RETURN = r"""
firewall:
  description: 'The firewall: iptables and nftables rules. Null if unavailable; RV(about) says why.'
  returned: when the host responded
  type: dict
  contains:
    loaded: {description: Whether legacy iptables tables are loaded. There may be nftables rules either way., type: bool}
    uses_nftables: {description: Whether iptables keeps its rules in nftables., type: bool}
    has_legacy_command: {description: 'Whether the legacy tables have their own command, iptables-legacy.', type: bool}
    unlisted: {description: Why some tables are missing from these rules; null if none is., type: str}
    chains:
      description: iptables chains, of both back ends.
      type: list
      elements: dict
      contains: &id001
        name: {description: 'The chain name: INPUT or ''nat PREROUTING'' for iptables, ''family table chain'' for nftables.',
          type: str}
        backend: {description: 'Where the kernel keeps it: legacy or nf_tables. Each may have a chain of this name.',
          type: str}
        hook: {description: 'The netfilter hook (prerouting, input, forward, output, …); null for a regular chain.', type: str}
        type: {description: 'filter, nat or route; null for a regular chain.', type: str}
        dormant: {description: 'Whether its table is switched off, so it sees no packet.', type: bool}
        priority: {description: Chains on the same hook are evaluated in this order., type: int}
        policy: {description: 'The default policy, ACCEPT or DROP; null for a chain that is only jumped to.', type: str}
        packets: {description: Number of packets handled by the policy since the counters were reset., type: int}
        bytes: {description: Bytes handled by the policy since the counters were reset., type: int}
        links: {description: The interfaces it applies to; empty for all., type: list, elements: str}
    rules:
      description: iptables rules.
      type: list
      elements: dict
      contains: &id002
        chain: {description: The rule's chain. Rules are listed in order., type: str}
        backend: {description: 'Where the kernel keeps that chain: legacy or nf_tables.', type: str}
        number: {description: 'Its position in the chain, from 1. The statements and map entries of one nftables rule
            share it.', type: int}
        target: {description: 'ACCEPT, DROP, REJECT, RETURN, DNAT, …, UNKNOWN, or another chain; null when the rule only
            counts.', type: str}
        goto: {description: 'Whether the rule is a goto, so evaluation does not return to this chain.', type: bool}
        option: {description: 'The redirect target, the mark to set or copy, or the field that SET overwrites and its
            value.', type: str}
        matches:
          description: Conditions, all of which must hold; empty for any packet.
          type: list
          elements: dict
          contains:
            field: {description: 'The matched field, such as protocol, source, port or state. Concatenations are joined
                with '' . ''. Null if not understood.', type: str}
            one_of: {description: 'The values, networks or ranges to match; eth+ matches all names that begin with eth,
                VALUE/MASK matches some bits of a mark or of TCP''s flags, and ? stands for what rules may add to a set.',
              type: list, elements: str}
            negated: {description: Whether the match is negated., type: bool}
        packets: {description: Number of packets that matched since the counters were reset., type: int}
        bytes: {description: Bytes that matched since the counters were reset., type: int}
        text: {description: The rule as it was printed., type: str}
    firewalld:
      description: The firewalld configuration; null if it is not installed or was not queried.
      type: dict
      contains:
        running: {description: Whether the daemon is running., type: bool}
        zones:
          description: Active zones.
          type: list
          elements: dict
          contains:
            name: {description: Name., type: str}
            active: {description: Whether the zone is active., type: bool}
            target: {description: 'The action for unlisted traffic: default, ACCEPT, DROP, %%REJECT%%.', type: str}
            interfaces: {description: Interfaces bound to the zone., type: list, elements: str}
            sources: {description: Source networks bound to the zone., type: list, elements: str}
            services: {description: 'Allowed services, by name.', type: list, elements: str}
            ports: {description: Allowed ports (6677/udp)., type: list, elements: str}
            protocols: {description: Allowed IP protocols., type: list, elements: str}
            rich_rules: {description: 'Rich rules, as printed.', type: list, elements: str}
    nftables:
      description: IPv4 nftables rules, except those already listed by iptables; null if unknown.
      type: dict
      contains:
        chains:
          description: Chains. A packet must pass every chain of its hook.
          type: list
          elements: dict
          contains: *id001
        rules:
          description: Rules. Verdict maps are expanded to one rule per entry.
          type: list
          elements: dict
          contains: *id002
    has_queue_listener: {description: Whether a program takes packets from a netfilter queue (NFQUEUE); null if unknown.,
      type: bool}
    new_drops:
      description: Rules that stopped packets between the two samples; null without a second sample.
      type: list
      elements: dict
      contains:
        rule: {description: 'The rule as it was printed in the first sample, or the policy of a chain.', type: str}
        packets: {description: Number of packets that it dropped or rejected between the samples., type: int}
    counted_at_s: {description: 'When the counters were last read, in seconds since 1970 by the host''s clock.', type: float}
  sample:
    loaded: false
    uses_nftables: false
    has_legacy_command: false
    unlisted: null
    chains: []
    rules: []
    nftables:
      chains:
        - name: bridge midonet prerouting
          backend: nf_tables
          hook: bridge prerouting
          type: filter
          dormant: false
          priority: 0
          policy: ACCEPT
          packets: null
          bytes: null
          links: []
      rules:
        - chain: bridge midonet prerouting
          backend: nf_tables
          number: 8
          target: ACCEPT
          goto: false
          option: null
          matches:
            - field: in_link
              one_of: [tap0151559b-dd]
              negated: false
          packets: null
          bytes: null
          text: iifname "tap0151559b-dd" ether saddr . ether daddr . ip saddr . ip daddr . ip protocol @known counter
            name "hits" update @known { ether saddr . ether daddr . ip saddr . ip daddr . ip protocol } accept
    has_queue_listener: null
    firewalld: null
    new_drops: null
    counted_at_s: 1798315974.0
about:
  description:
    - How complete the data is, and where it came from.
    - Same fields as RV(midonet.diagnostics.nsdb_info#module:about).
  returned: when the host responded
  type: dict
"""

# `make generate` updates RETURN and the list of commands. The action plugin of the same name does the work.
