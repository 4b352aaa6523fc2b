# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""`make demo-real` offers a short list of recordings, and all of them on request."""

from __future__ import annotations

import re

import pytest
from real_records import FEATURED, archives, main

from tests.support.scenarios import schema


def test_the_featured_records_exist_and_are_diagnosed_correctly() -> None:
    scenarios = schema.of_real_records()
    assert [name for name in FEATURED if scenarios[name].known_wrong] == []


@pytest.mark.parametrize(("argument", "code"), [("", 0), ("misspelt", 1), ("--all", 0)])
def test_the_list_is_short_unless_all_are_requested(capsys: pytest.CaptureFixture[str], argument: str, code: int) -> None:
    """An unknown name also gets the short list, but with the exit code 1."""
    assert main(argument) == code
    listed = re.findall(r"(?m)^  (\S+)", capsys.readouterr().out)
    assert sorted(listed) == sorted(archives() if argument == "--all" else FEATURED)
