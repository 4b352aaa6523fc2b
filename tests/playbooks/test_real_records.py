"""Records of clouds with real MidoNet agents are diagnosed as their truth demands, and nothing false is said beside it."""

from __future__ import annotations

import json
from pathlib import Path

import pytest
from real_records import RealRecord, real_records

from .conftest import Shop

RECORDS = real_records()


def causes_in(record: Path) -> list[str]:
    diagnosis = json.loads((record / "diagnosis.json").read_text())
    findings = [finding for cause in diagnosis["causes"] for finding in cause["findings"]]
    return sorted({f"{finding['check']} {finding['subject']['host']}".strip() for finding in findings})


def case_of(name: str, real: RealRecord) -> object:
    return pytest.param(real, id=name, marks=pytest.mark.xfail(bool(real.known_wrong), reason=real.known_wrong, strict=True))


@pytest.mark.newest_only
@pytest.mark.parametrize("real", [case_of(name, real) for name, real in RECORDS.items()])
def test_a_real_record_gets_its_truth(real: RealRecord, shop: Shop) -> None:
    record = real.unpack(shop.path)
    ended = shop.run("ansible-playbook", *real.arguments(record), COLUMNS="400")
    screen = " ".join(ended.output.split())
    assert ended.code == real.exit, ended.output
    assert [words for words in real.says if words not in screen] == [], ended.output
    assert [words for words in real.never if words in screen] == [], ended.output
    if real.playbook == "analyse":
        assert causes_in(record) == sorted(real.causes)


def test_every_record_has_a_truth() -> None:
    directories = {real.archive.parent for real in RECORDS.values()}
    archives = {archive for directory in directories for archive in directory.glob("*.tar.xz")}
    assert archives == {real.archive for real in RECORDS.values()}
