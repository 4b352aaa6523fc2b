# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""An anonymised record gives the same diagnosis, and no file contains the cloud's names or addresses."""

from __future__ import annotations

import re
from collections.abc import Callable
from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.merge import anonymised
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis, Diagnosis
from simulator.generate import fleet
from simulator.write import write

from tests.support import records
from tests.support.fleets.generated import smallest

IPV4 = r"(?<![0-9])(?:[0-9]{1,3}\.){3}[0-9]{1,3}(?![0-9])"
MAC = r"(?:[0-9a-f]{2}:){5}[0-9a-f]{2}"
UUID = r"[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}"
IDENTIFIER = re.compile(f"{IPV4}|{MAC}|{UUID}")
# Netmasks, loopback and other special addresses, the agent's link to its BGP daemon, and version numbers.
KEPT_ON_PURPOSE = re.compile(r"(?:0|127|169\.254|172\.23|22[4-9]|2[3-5][0-9])\.|(?:00:|ff:){5}|[0-9a-f][13579bdf]:|[0-9]\.[0-9]")


def all_text(record: Path) -> str:
    """Return the names and contents of all files of a record."""
    files = (path for path in sorted(record.rglob("*")) if path.is_file())
    return "\n".join(f"{path.relative_to(record)}\n{path.read_text('utf-8', 'replace')}" for path in files)


def causes_and_warnings(diagnosis: Diagnosis, rename: Callable[[str], str] = str) -> set[tuple[str, ...]]:
    """Return the certainty, check and subject of each cause and warning, with the names passed through a function."""
    causes = {
        (cause["certainty"], finding["check"], rename(finding["subject"]["host"]), rename(finding["subject"]["name"]))
        for cause in diagnosis["causes"]
        for finding in cause["findings"]
    }
    return causes | {("warning", warning["check"], *sorted(map(rename, warning["hosts"]))) for warning in diagnosis["warnings"]}


@pytest.mark.parametrize(
    ("fault", "generation"),
    [("S05", "v5"), ("S28", "legacy"), ("C02", "legacy"), ("S38", "v5")],
    ids=["a firewall drops tunnels", "a retired ZooKeeper server", "dropped tunnels and a wrong AS", "too few ZooKeeper connections"],
)
def test_anonymising_keeps_the_diagnosis_and_removes_every_name_and_address(fault: str, generation: str, tmp_path: Path) -> None:
    fleet_state, _expected = fleet(max(smallest((fault,), generation), 9), generation, 4, (fault,))
    original = write(fleet_state, tmp_path / "cloud", heavy=True)

    copy, aliases = anonymised(original, tmp_path / "copy")

    analysis = Analysis(copy)
    expected = causes_and_warnings(Analysis(original).diagnosis, rename=aliases.rewrite)
    assert expected
    assert causes_and_warnings(analysis.diagnosis) == expected

    assert analysis.write_reports() == []  # so that the reports are searched too
    text_of_copy = all_text(copy.path).replace(str(tmp_path), "")
    identifiers = {found for found in IDENTIFIER.findall(all_text(original.path)) if not KEPT_ON_PURPOSE.match(found)}
    assert len(identifiers) > 50
    assert identifiers.intersection(IDENTIFIER.findall(text_of_copy)) == set()
    hosts = fleet_state.fleet.hosts
    names = {*hosts, "rack1", *(vm.tap for host in hosts.values() for vm in host.vms)}
    assert names.intersection(re.findall(r"[\w-]+", text_of_copy)) == set()


@pytest.mark.parametrize("name", ["services-healthy", "six-obvious-faults", "2015.06-blackhole"])
def test_anonymising_a_real_record_keeps_the_result_of_every_check(name: str, tmp_path: Path) -> None:
    original = records.copy(name, tmp_path / "cloud")
    copy, _aliases = anonymised(original, tmp_path / "copy")
    assert Analysis(copy).diagnosis["counts"] == Analysis(original).diagnosis["counts"]


@pytest.mark.parametrize("name", ["2015.06-bgp-wrong-as", "demo-healthy"])
def test_public_as_numbers_are_replaced_without_changing_a_result(name: str, tmp_path: Path) -> None:
    """The real record's AS numbers, 645xx, become the public 545xx."""
    original = records.copy(name, tmp_path / "cloud")
    for file in (*original.path.rglob("bgp.evidence"), *original.path.rglob("topology.evidence"), *original.path.rglob("api.evidence")):
        file.write_text(re.sub(r"(?<![\w.-])645([0-9]{2})(?![\w.-])", r"545\1", file.read_text()))
    public = re.compile(r"(?<![\w.:-])545[01][0-9](?![\w.-])")
    assert public.search(all_text(original.path))

    copy, _aliases = anonymised(original, tmp_path / "copy")
    assert public.findall(all_text(copy.path)) == []
    assert Analysis(copy).diagnosis["counts"] == Analysis(original).diagnosis["counts"]
