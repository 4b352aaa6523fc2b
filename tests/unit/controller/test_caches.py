"""One Record object parses only what has changed, and gives the same facts as a fresh one."""

from __future__ import annotations

from dataclasses import replace
from pathlib import Path
from unittest import mock

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host import facts
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis import vm_names
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.host_facts import facts_of, topology_of
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.fleet import Host, probe_failures
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.secret_numbering import number_secrets
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis
from msgspec.structs import asdict
from real_records import real_records

from tests.support.records import unpack

RECORDS = real_records()


def collect(source: Record, record: Record, round_number: int) -> None:
    """Copy one round as a worker writes it: with a Record of its own, and with secrets that have no number yet."""
    for entry in map(source.host, source.hosts()):
        outputs = [output for output in source.outputs(entry.name).values() if min(output.round, 2) == round_number]
        hashed = [replace(output, stdout=output.stdout.replace("REDACTED(1)", "REDACTED(len=8,sha8=0123abcd)")) for output in outputs]
        worker = Record.for_writing(record.path)
        worker.write_host_output(entry.name, entry.groups, round_number, entry.state, entry.reason, hashed, entry.clock, entry.generation)


def after_round_1(name: str, directory: Path) -> tuple[Record, Record]:
    source = Record.open(unpack(name, directory))
    record = Record.create(directory / "live", {**source.manifest, "secrets": None})
    collect(source, record, 1)
    assert Analysis(record).facts.overview
    return source, record


def uncached_facts(record: Record) -> list[facts.HostFacts]:
    return [facts.build(record.outputs(host), asdict(record.host(host))) for host in record.hosts()]


@pytest.mark.sweep
@pytest.mark.parametrize("name", RECORDS)
def test_cached_facts_equal_fresh_ones(name: str, tmp_path: Path) -> None:
    source, record = after_round_1(name, tmp_path)
    collect(source, record, 2)
    number_secrets(record)
    Analysis(record).save_diagnosis()  # no check may change the shared facts
    fresh = probe_failures.correct(list(map(Host, uncached_facts(record))), lambda: topology_of(record))
    assert Analysis(record).facts.host_facts == [host.facts for host in fresh]
    assert topology_of(record).origin == topology_of(Record.open(record.path)).origin


def test_a_run_parses_each_host_once_after_round_2(tmp_path: Path) -> None:
    source, record = after_round_1("demo-broken", tmp_path)
    topology = topology_of(record)
    collect(source, record, 2)
    number_secrets(record)
    expected = uncached_facts(record)
    with (
        mock.patch.object(facts, "build_subsystem", wraps=facts.build_subsystem) as build,
        mock.patch.object(vm_names, "vms_on") as read_names,
    ):
        Analysis(record).write_reports()
        assert [facts_of(record, host, skip={"links"}) for host in record.hosts()] == expected
    rebuilt = [call.args[0] for call in build.call_args_list]
    assert rebuilt.count("links") == len(record.hosts())
    assert topology_of(record) is topology and not read_names.called


def test_replaced_output_outdates_facts_topology_and_names(tmp_path: Path) -> None:
    _source, record = after_round_1("demo-broken", tmp_path)
    assert topology_of(record).ports and topology_of(record).directory.vms
    for host in record.hosts():
        Record.for_writing(record.path).forget_host_output(host)
    assert Analysis(record).facts.host_facts == uncached_facts(record)
    assert not topology_of(record).ports and not topology_of(record).directory.vms


def test_the_reason_for_a_missing_topology_stays_current(tmp_path: Path) -> None:
    record = Record.create(tmp_path, {"hosts": {"api1": {"groups": ["api"]}}})
    assert "not reached" in topology_of(record).origin.reason
    record.write_host_output("api1", ["api"], 1, "complete", "", [])
    assert "not reached" not in topology_of(record).origin.reason
    record.add_evidence("api1", [Output("api.http", exit_code=0)])
    assert "does not respond" in topology_of(record).origin.reason
