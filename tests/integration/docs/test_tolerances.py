# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Each row of tests/scenarios/TOLERANCES.md names a scenario that ends with 0, and one that ends with 2."""

from __future__ import annotations

import re

from tests.support import ROOT
from tests.support.scenarios import schema

_ROW = re.compile(r"^\|[^|]+\|[^|]+\|([^|]+)\|([^|]+)\|$", re.MULTILINE)
_RED = ("faults", "incomplete")


def test_each_tolerance_has_a_scenario_that_passes_and_an_outage_that_does_not() -> None:
    rows = _ROW.findall((ROOT / "tests/scenarios/TOLERANCES.md").read_text("utf-8"))
    pairs = [[cell.strip(" `") for cell in row] for row in rows if row[0].strip() not in ("tolerated", "---")]
    scenarios = schema.load_all()
    assert len(pairs) > 20
    assert [tolerated for tolerated, _outage in pairs if scenarios[tolerated].truth.outcome in _RED] == []
    assert [outage for _tolerated, outage in pairs if scenarios[outage].truth.outcome not in _RED] == []
