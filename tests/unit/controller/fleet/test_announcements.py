# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A network in the BGP table is not announced if a filter holds it back. The edits are what FRR 8.4.4 then prints."""

from __future__ import annotations

import re
import shutil
from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis


@pytest.mark.parametrize(("sent", "originated", "hosts"), [(0, True, ["gw1"]), (1, True, []), (0, False, ["gw1"])])
def test_an_outbound_filter(sent: int, originated: bool, hosts: list[str], tmp_path: Path) -> None:
    record = shutil.copytree(Path(__file__).parents[4] / "tests/inventories/demo-healthy", tmp_path / "record")
    file = record / "hosts/gw1/bgp.evidence"
    text = re.sub(r"(?m)\d+ N/A$", f"{sent} N/A", file.read_text())
    text = text if originated else re.sub(r"0\.0\.0\.0    ( +0 +)32768 i", r"203.0.113.2\1    0 64512 i", text)
    file.write_text(text.replace("neighbor(all)\n", "neighbor(all)\n  Outbound path policy configured\n"))
    titles = [cause["title"] for cause in Analysis.open(record).diagnosis["causes"]]
    assert [title.partition(":")[0] for title in titles] == hosts
    assert all(title.endswith("its outbound filter lets nothing through") == originated for title in titles)
