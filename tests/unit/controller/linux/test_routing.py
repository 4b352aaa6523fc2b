# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test the lookup of a route in a host's tables and rules."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.underlay import routing_rules
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.linux import routing
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.linux.netfilter.matches import FirstPacket


@pytest.mark.parametrize(
    ("address", "link"),
    [("10.1.2.3", "eth3"), ("10.9.9.9", "eth0"), ("192.168.1.1", None)],
)
def test_the_longest_prefix_wins_and_then_the_lowest_metric(address: str, link: str | None) -> None:
    table = routing.RouteTable(
        [
            {"destination": "10.0.0.0/8", "link": "eth0", "metric": 0, "dead": False},
            {"destination": "10.1.0.0/16", "link": "eth2", "metric": 100, "dead": False},
            {"destination": "10.1.0.0/16", "link": "eth3", "metric": 10, "dead": False},
            {"destination": "nonsense", "link": "eth9", "metric": 0, "dead": False},
        ]
    )
    assert (table.lookup(address) or {}).get("link") == link


@pytest.mark.parametrize(
    ("rule", "address", "route_type"),
    [
        ("100: from all nop", "10.0.0.2", "unicast"),
        ("100: from all prohibit", "10.0.0.2", "prohibit"),
        ("40000: from all prohibit", "10.0.0.2", "unicast"),
        ("40000: from all prohibit", "10.9.0.2", "prohibit"),
    ],
)
def test_the_main_table_is_consulted_at_its_priority_among_the_rules(rule: str, address: str, route_type: str) -> None:
    """The main table has the priority 32766, and a route to 10.0.0.0/24 only."""
    parsed = routing_rules.parse_ip_rule(f"{rule}\n32766: from all lookup main\n").data
    rules = [{**entry, "usual": entry["table"] == "main", "routes": None} for entry in sorted(parsed, key=lambda entry: entry["priority"])]
    table = routing.RouteTable([{"destination": "10.0.0.0/24", "type": "unicast", "link": "eth0", "metric": 0, "dead": False}], rules)
    route, is_certain = table.route_of(FirstPacket("", source="10.0.0.1", destination=address, outgoing=True))
    assert (route["type"], is_certain) == (route_type, True)


@pytest.mark.parametrize(
    ("destination", "length", "route_type"),
    [("default", 0, "prohibit"), ("default", 8, "prohibit"), ("10.0.0.0/8", 8, "prohibit"), ("10.0.0.0/8", 7, "unicast")],
)
def test_suppress_prefixlength_skips_a_route_whose_prefix_is_not_longer(destination: str, length: int, route_type: str) -> None:
    """If the route is skipped, the next rule prohibits the packet."""
    parsed = routing_rules.parse_ip_rule(f"100: from all lookup main suppress_prefixlength {length}\n200: from all prohibit\n").data
    rules = [{**rule, "usual": False, "routes": None} for rule in parsed]
    table = routing.RouteTable([{"destination": destination, "type": "unicast", "link": "eth0", "metric": 0, "dead": False}], rules)
    assert table.lookup("10.0.0.2", "10.0.0.1")["type"] == route_type


def test_peers_are_cut_into_runs_wherever_a_route_begins_or_ends() -> None:
    table = routing.RouteTable([{"destination": network, "metric": 0, "dead": False} for network in ("default", "10.0.1.0/24", "10.0.2.9")])
    runs = [["10.0.0.1", "10.0.0.255"], ["10.0.1.0", "10.0.1.255"], ["10.0.2.0"], ["10.0.2.9"], ["10.0.2.10", "192.0.2.1"]]
    assert table.routed_alike([address for run in runs for address in run]) == runs
