# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A table never shows data that could not be collected as "none"."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions import info_tables


@pytest.mark.parametrize(
    ("bgp_facts", "prefix_cells"),
    [
        pytest.param({"routers": [{"peers": [{"prefixes_received": 0, "prefixes_sent": None}]}]}, ["0", "?"], id="zero and unknown"),
        pytest.param({"routers": [{"peers": []}]}, ["-", "-"], id="no peers"),
        pytest.param({"routers": []}, ["-", "-"], id="no routers"),
        pytest.param({"routers": [{"peers": None}]}, ["?", "?"], id="unknown peers"),
        pytest.param({"routers": None}, ["?", "?"], id="unknown routers"),
        pytest.param(None, ["?", "?"], id="no facts"),
    ],
)
def test_a_table_shows_a_dash_for_none_and_a_question_mark_for_unknown(bgp_facts, prefix_cells):
    text = info_tables.render(info_tables.TABLES["bgp_info"][0], {"gw1": {"bgp": bgp_facts}})
    assert text.split()[-2:] == prefix_cells  # the last columns are the prefixes received and sent
