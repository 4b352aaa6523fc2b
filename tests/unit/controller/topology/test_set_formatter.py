# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test how sets of connections are formatted as text."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.service import parse_service
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.simulation.value_sets import Prefix
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.symbolic.set_formatter import SetFormatter
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.symbolic.space import header_space


@pytest.fixture(scope="module", name="space")
def _space():
    with header_space() as opened:
        yield opened


def services(space, text):
    """Return the set of connections for a list of services that are separated by blanks."""
    return space.union(space.of_service(parse_service(word)) for word in text.split())


@pytest.mark.parametrize(
    ("present", "words"),
    [
        ("", ""),
        ("47 udp tcp/81 tcp/80 tcp/22 icmp sctp/9", "icmp, tcp/22, tcp/80-81, udp, sctp/9, protocol 47"),
        ("icmp/3/4 udp/67", "icmp/3/4, udp/67"),
        ("tcp,sport=20 udp/53,sport=5 udp/53,sport=7", "tcp from port 20, udp/53 from port 5 or 7"),
        ("tcp/22 tcp/22,fragment=first", "tcp/22, their first fragments"),
        ("tcp/22 tcp/22,fragment=first tcp,fragment=later", "tcp/22, their fragments"),
        ("tcp/22 udp/53,fragment=first udp,fragment=later", "tcp/22, first fragments of udp/53, later fragments of udp"),
    ],
)
def test_a_few_services_are_listed_in_order_with_neighbouring_ports_merged(space, present, words):
    assert ", ".join(SetFormatter(space).services(services(space, present))) == words


@pytest.mark.parametrize(
    ("absent", "words"),
    [
        ("", "all"),
        ("tcp/25", "icmp/any, tcp/1-24, tcp/26-65535, udp, other protocols"),
        ("icmp/3/4 47", "icmp/any but 3/4, tcp, udp, other protocols but 47"),
        ("sctp/1", "icmp/any, tcp, udp, sctp/2-65535, other protocols but sctp"),
    ],
)
def test_all_but_a_few_services_are_listed_with_their_exceptions(space, absent, words):
    assert ", ".join(SetFormatter(space).services(space.unfragmented - services(space, absent))) == words


def test_a_set_is_split_by_client_and_server(space):
    office = space.client.within(Prefix("198.51.100.0/24")) - space.client.equal_to("198.51.100.7")
    ssh = office & services(space, "tcp/22") & space.server.within(frozenset(["10.0.0.1", "10.0.0.9"]))
    web = services(space, "tcp/80") - space.client.within(Prefix("198.0.0.0/8"))
    assert list(map(str, SetFormatter(space).blocks(ssh | web))) == [
        "tcp/80 from all but 198.0.0.0/8",
        "tcp/22 from 198.51.100.0/24 but 198.51.100.7 to 10.0.0.1, 10.0.0.9",
    ]


def test_addresses_that_cannot_be_servers_are_not_listed_as_exceptions(space):
    """The set lacks 10.0.0.0/8, but so does `all_servers`, so the text has no "but 10.0.0.0/8"."""
    outside = ~space.server.within(Prefix("10.0.0.0/8"))
    half = outside & space.server.within(Prefix("0.0.0.0/1"))
    assert list(map(str, SetFormatter(space).blocks(half, all_servers=outside))) == ["all, their fragments to 0.0.0.0/1"]


def test_ipv6_addresses_are_formatted_with_their_exceptions(space):
    (ranges,) = space.remote_ipv6.partition(~space.remote_ipv6.within(Prefix("2001:db8::/32"))).values()
    assert str(SetFormatter(space).addresses(space.remote_ipv6, ranges)) == "all but 2001:db8::/32"
