# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Parse a port's BGP status as midonet-cli shows it (GOLDEN_DIR/cli; see test_golden.py). `rest/` holds the API's responses."""

from __future__ import annotations

import json
import os
import re
from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.bgp import vtysh_neighbors

from tests.support import TESTS

CLI = Path(os.environ.get("GOLDEN_DIR") or TESTS / "golden/data") / "cli"


def text_of(path: Path) -> str:
    return path.read_text(encoding="utf-8", errors="surrogateescape")


def exit_code_of(path: Path) -> int:
    file = path.with_suffix(".rc")
    return int(file.read_text()) if file.is_file() else 0


BGP = [path for path in sorted(CLI.glob("*.cmd")) if path.read_text().strip().endswith("show bgp-status") and exit_code_of(path) == 0]


@pytest.mark.parametrize("path", BGP, ids=lambda path: path.stem)
def test_a_ports_bgp_status_is_the_apis_text_and_parses_as_one_neighbour(path: Path) -> None:
    text = text_of(path.with_suffix(".txt"))
    [port_id] = re.findall(r"port (\S+) show", path.read_text())
    body = json.loads((CLI / "rest" / f"ports__{port_id}.json").read_text(encoding="utf-8"))
    assert text.rstrip("\n") == body["bgpStatus"].rstrip("\n")
    parsed = vtysh_neighbors.parse(text)
    assert parsed.unparsed == []
    [address] = [neighbour["address"] for neighbour in parsed.data]
    assert f"BGP neighbor is {address}," in text
