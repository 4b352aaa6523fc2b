"""`make demo-real` offers a short list of recordings, and all of them on request."""

import re

import pytest
from real_records import FEATURED, main, real_records


def test_the_featured_records_exist_and_are_diagnosed_correctly() -> None:
    records = real_records()
    assert [name for name in FEATURED if records[name].known_wrong] == []


@pytest.mark.parametrize(("argument", "code"), [("", 0), ("misspelt", 1), ("--all", 0)])
def test_the_list_is_short_unless_all_are_requested(capsys: pytest.CaptureFixture[str], argument: str, code: int) -> None:
    assert main(argument) == code
    listed = re.findall(r"(?m)^  (\S+)", capsys.readouterr().out)
    assert listed == list(real_records() if argument == "--all" else FEATURED)
