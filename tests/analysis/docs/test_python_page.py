# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The example in the manual's page about Python runs as it is printed."""

from __future__ import annotations

import re
from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis, RecordError
from real_records import unpack_demo

from tests.support import ROOT

PAGE = ROOT / "docs/reference/outputs.md"


def test_the_example_prints_the_causes_of_the_demo(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture) -> None:
    (example,) = re.findall(r"```python\n(.*?)```", PAGE.read_text("utf-8"), re.DOTALL)
    unpack_demo(tmp_path / "records/demo")
    monkeypatch.chdir(tmp_path)

    exec(example)

    titles = [cause["title"] for cause in Analysis.open("records/demo/broken").diagnosis["causes"]]
    assert len(titles) == 2  # an uplink is down, and a port is unbound
    assert capsys.readouterr().out.splitlines()[:2] == titles


def test_a_directory_that_is_no_record_is_refused(tmp_path: Path) -> None:
    with pytest.raises(RecordError, match="is not a record"):
        Analysis.open(tmp_path)
