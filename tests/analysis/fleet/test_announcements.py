# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test that a network in the BGP table is not announced if a filter holds it back. The edits are what FRR 8.4.4 then prints."""

from __future__ import annotations

import shutil
from pathlib import Path

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis

from tests.support import TESTS
from tests.support.edits import Edit, replaced

FILTER_IS_BLAMED = "its outbound filter lets nothing through"
OUTBOUND_FILTER = replaced("gw1", "bgp.*", r"neighbor\(all\)\n", "neighbor(all)\n  Outbound path policy configured\n")
LEARNT_INSTEAD_OF_ORIGINATED = replaced("gw1", "bgp.*", r"0\.0\.0\.0    ( +0 +)32768 i", r"203.0.113.2\1    0 64512 i")


def prefixes_sent(count: int) -> Edit:
    return replaced("gw1", "bgp.summary", r"\d+ N/A$", f"{count} N/A")


def titles_of_causes(directory: Path, *edits: Edit) -> list[str]:
    """Diagnose the edited record of the healthy demo inventory, whose gateways run FRR."""
    record = Record.open(shutil.copytree(TESTS / "inventories/demo-healthy", directory / "record"))
    for edit in edits:
        edit(record)
    return [cause["title"] for cause in Analysis.open(record.path).diagnosis["causes"]]


def test_an_outbound_filter_is_blamed_if_the_gateway_has_sent_none_of_its_networks(tmp_path: Path) -> None:
    [title] = titles_of_causes(tmp_path, OUTBOUND_FILTER, prefixes_sent(0))
    assert title.startswith("gw1:")
    assert title.endswith(FILTER_IS_BLAMED)


def test_an_outbound_filter_that_lets_a_prefix_through_is_no_fault(tmp_path: Path) -> None:
    assert titles_of_causes(tmp_path, OUTBOUND_FILTER, prefixes_sent(1)) == []


def test_an_outbound_filter_is_not_blamed_if_the_gateway_does_not_originate_its_network(tmp_path: Path) -> None:
    [title] = titles_of_causes(tmp_path, OUTBOUND_FILTER, prefixes_sent(0), LEARNT_INSTEAD_OF_ORIGINATED)
    assert title.startswith("gw1:")
    assert not title.endswith(FILTER_IS_BLAMED)
