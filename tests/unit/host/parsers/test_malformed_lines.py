# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Lines that no tool prints, but a damaged record can hold. The lines around them are still read."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.underlay import nft, routes

from tests.support.hosts.parser_cases import FUNCTIONS


def test_a_rule_that_ends_inside_a_route_lookup_keeps_the_next_rule():
    ruleset = nft.parse("table ip filter {\n\tchain input {\n\t\tfib\n\t\tudp dport 6677 drop\n\t}\n}\n").data
    assert "6677" in repr(ruleset)


def test_a_routing_table_with_the_short_name_of_the_link_column():
    text = "Destination Gateway Genmask Flags Metric Ref Use If\n0.0.0.0 10.20.0.18 0.0.0.0 UG 0 0 0 eth1\n"
    (route,) = routes.parse_netstat_routes(text).data
    assert route["link"] == "eth1"


@pytest.mark.parametrize("rule", ["meta mark set", "counter packets 1 bytes"])
def test_an_nft_statement_may_lack_its_last_word(rule: str) -> None:
    parsed = FUNCTIONS["nft", "parse"](f"table ip t {{\nchain c {{\n{rule}\ntcp dport 22 drop\n}}\n}}\n")
    assert parsed.data["rules"][-1]["target"] == "DROP"
