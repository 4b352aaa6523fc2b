# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A live run caches facts and the topology between its rounds. The cached ones always equal those that are built afresh."""

from __future__ import annotations

from dataclasses import replace
from pathlib import Path
from unittest import mock

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host import facts
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis import vm_names
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.host_facts import facts_of
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.fleet import Host, probe_failures
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.secret_numbering import number_secrets
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis
from msgspec.structs import asdict
from real_records import archives

from tests.support import records


class ReplayedRun:
    """A live run whose hosts answer with the output of a real record. It starts after round 1, with its facts cached."""

    def __init__(self, name: str, directory: Path) -> None:
        source = records.copy(name, directory / "source")
        self._outputs = {host: (source.host(host), source.outputs(host).values()) for host in source.hosts()}
        self.record = Record.create(directory / "live", {**source.manifest, "secrets": None})
        self._collect(1)
        assert Analysis(self.record).facts.overview

    def collect_round_2(self) -> None:
        self._collect(2)
        number_secrets(self.record)

    def _collect(self, round_number: int) -> None:
        """Write one round as a worker does: with a Record of its own, and with secrets that have no number yet."""
        for host, outputs in self._outputs.values():
            of_round = [output for output in outputs if min(output.round, 2) == round_number]
            hashed = [replace(output, stdout=output.stdout.replace("REDACTED(1)", "REDACTED(len=8,sha8=0123abcd)")) for output in of_round]
            worker = Record.for_writing(self.record.path)
            worker.write_host_output(host.name, host.groups, round_number, host.state, host.reason, hashed, host.clock, host.generation)


def uncached_facts(record: Record) -> list[facts.HostFacts]:
    """Parse each host's output afresh, without reading or filling the record's cache."""
    return [facts.build(record.outputs(host), asdict(record.host(host))) for host in record.hosts()]


@pytest.mark.parametrize("name", archives())
def test_cached_facts_equal_fresh_ones_after_round_2_and_a_diagnosis(name: str, tmp_path: Path) -> None:
    run = ReplayedRun(name, tmp_path)
    run.collect_round_2()
    assert Analysis(run.record).diagnosis  # no check may change the shared facts

    cached = Analysis(run.record)
    fresh_hosts = probe_failures.correct(list(map(Host, uncached_facts(run.record))), lambda: cached.topology)
    assert cached.facts.host_facts == [host.facts for host in fresh_hosts]
    assert cached.topology.origin == Analysis.open(run.record.path).topology.origin


def test_after_round_2_each_host_is_parsed_once_and_the_topology_and_names_not_at_all(tmp_path: Path) -> None:
    """Parsing a host builds every subsystem once, so the builds of any one of them, here "links", count the parses."""
    run = ReplayedRun("demo-broken", tmp_path)
    record = run.record
    topology_of_round_1 = Analysis(record).topology
    run.collect_round_2()
    expected = uncached_facts(record)

    with (
        mock.patch.object(facts, "build_subsystem", wraps=facts.build_subsystem) as build_subsystem,
        mock.patch.object(vm_names, "vms_on") as read_names,
    ):
        Analysis(record).write_reports()
        # Cached facts are returned whole, despite `skip`. So "links" is compared too, and would be unknown if the cache were missed.
        assert [facts_of(record, host, skip={"links"}) for host in record.hosts()] == expected

    built_subsystems = [call.args[0] for call in build_subsystem.call_args_list]
    assert built_subsystems.count("links") == len(record.hosts())
    assert Analysis(record).topology is topology_of_round_1
    assert not read_names.called


def test_erasing_the_output_outdates_the_facts_the_topology_and_the_names(tmp_path: Path) -> None:
    record = ReplayedRun("demo-broken", tmp_path).record
    before = Analysis(record).topology
    assert before.ports
    assert before.directory.vms

    for host in record.hosts():
        Record.for_writing(record.path).forget_host_output(host)
    after = Analysis(record)
    assert after.facts.host_facts == uncached_facts(record)
    assert not after.topology.ports
    assert not after.topology.directory.vms


def test_the_reason_for_a_missing_topology_follows_the_output_of_the_api_host(tmp_path: Path) -> None:
    def reason() -> str:
        return Analysis(record).topology.origin.reason

    record = Record.create(tmp_path, {"hosts": {"api1": {"groups": ["api"]}}})
    assert "not reached" in reason()

    record.write_host_output("api1", ["api"], 1, "complete", "", [])
    assert "not reached" not in reason()

    record.add_evidence("api1", [Output("api.http", exit_code=0)])
    assert "does not respond" in reason()
