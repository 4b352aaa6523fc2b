#!/usr/bin/env python3
"""Write this tree's results for some subjects, for `make same` to compare.

usage: snapshot.py DIRECTORY SUBJECT…

A subject is the path of a record, or "traces" for those that the tests make. Each gets DIRECTORY/NAME.json.gz, with its results by the
name of the case. Keep that format and the order of the random choices when you change this file: other commits are compared with it.
"""

from __future__ import annotations

import copy
import gc
import gzip
import json
import random
import shutil
import sys
import tempfile
from collections.abc import Iterator, Mapping
from itertools import permutations
from pathlib import Path
from typing import Any
from unittest import mock

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller import fleet
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.host_facts import facts_of
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.service import Service
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace import diagnose
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace import stages as trace
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.conclude.result import render_result
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.errors import UserError
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.loaders import as_user_error
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.endpoints.resolve import all_port_endpoints
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis
from msgspec import Struct
from msgspec.structs import asdict, astuple, replace

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))
sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "testbed"))
import real_records
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.locate import stages as locate
from run_states import state_of

_REAL_RECORDS = real_records.real_records()
_TRACE_TESTS = ("tests/unit/controller/playbooks/trace", "tests/analysis/playbooks/trace", "tests/analysis/playbooks/locate")
_VARIANTS_OF_TEST, _VARIANTS_OF_RECORD = 30, 200
_TRACED_VMS = 2  # of a real record that is no trace itself
_MEASURED = ("path_flows", "links", "datapath", "probes")  # the facts that variants change
_SNAPSHOT_KEYS = {"owner": "party", "action": "move"}


def to_json(value: Any) -> Any:
    """Convert a value that json.dumps cannot serialise."""
    if isinstance(value, Struct):
        return astuple(value) if value.__struct_config__.array_like else asdict(value)
    if isinstance(value, Mapping):
        return dict(value)
    return sorted(value, key=str) if isinstance(value, set | frozenset) else list(value)


# Traces


class TraceRecorder:
    """A wrapper for diagnose_trace that records its result for each call, and for random variants of the measurements."""

    def __init__(self, variants: int, name: str = "") -> None:
        """Set the number of variants for each call, and the prefix of the results' names."""
        self.results: dict[str, Any] = {}
        self._variants = variants
        self._name = name
        self._calls = 0
        self._diagnose = diagnose.diagnose_trace

    def pytest_runtest_setup(self, item: pytest.Item) -> None:
        """Name the following results after the test that is about to run."""
        self._name, self._calls = item.name, 0

    def __call__(
        self, topology: Any, facts: Any, start: Any, goal: Any, service: Any = None, tools: Any = None, link_rule: Any = None
    ) -> Any:
        """Record the results of the trace and its variants, and return the real diagnosis."""
        service = service or Service()
        self._calls += 1
        for variant in range(self._variants + 1):
            name = f"{self._name} call {self._calls} variant {variant}"
            rng = random.Random(name)
            measured = (_varied_facts(facts, rng), _varied_tools(tools or {}, rng)) if variant else (facts, tools)
            self.results[name] = self._render(topology, measured[0], start, goal, service, measured[1], link_rule)
        return self._diagnose(topology, facts, start, goal, service, tools, link_rule)

    def _render(self, *arguments: Any) -> Any:
        try:
            return render_result(self._diagnose(*arguments))
        except Exception as error:  # a variant can be one that no host produces
            return type(error).__name__

    def installed(self) -> Any:
        """Return a context manager that replaces diagnose_trace with this recorder."""
        return mock.patch.object(diagnose, "diagnose_trace", self)


def _varied_facts(facts: Mapping[str, Any], rng: random.Random) -> dict[str, Any]:
    """Copy the facts with a few random changes, mostly in flows and counters."""
    varied = {name: {**host, **{part: copy.deepcopy(host.get(part)) for part in _MEASURED}} for name, host in facts.items()}
    for _change in range(rng.randint(0, 4) if varied else 0):
        host = varied[rng.choice(sorted(varied))]
        [part] = rng.choices(_MEASURED, weights=(12, 1, 1, 1))
        slots = list(_slots(host[part]))
        if not slots or rng.random() < 0.05:
            host[part] = None
            continue
        container, key = rng.choice(slots)
        container[key] = _varied_value(container[key], rng)
    return varied


def _slots(value: Any) -> Iterator[tuple[Any, Any]]:
    """Yield the container and key of each integer, boolean and list within a value."""
    if not isinstance(value, dict | list):
        return
    for key in sorted(value) if isinstance(value, dict) else range(len(value)):
        if isinstance(value[key], int | list):
            yield value, key
        yield from _slots(value[key])


def _varied_value(value: int | list[Any], rng: random.Random) -> Any:
    if isinstance(value, list):
        return [item for item in value if rng.random() < 0.5]
    if isinstance(value, bool):
        return not value
    return rng.choice([0, 1, 6, 17, 54, 74, 1400, value // 2, value + 28, value * 10])


def _varied_tools(tools: Mapping[str, Any], rng: random.Random) -> dict[str, Any]:
    """Copy the tools' results, with some captures missing, stopped early or lacking packets."""
    varied = {}
    for host, results in sorted(tools.items()):
        captures = {}
        for point, capture in sorted(results.captures.items()):
            kept_share = rng.choice([1, 1, 1, 1, 0.9, 0.5, 0])
            packets = [packet for packet in capture.packets if rng.random() < kept_share]
            if rng.random() < 0.9:
                captures[point] = replace(capture, packets=packets, hit_limit=capture.hit_limit or rng.random() < 0.05)
        varied[host] = replace(results, captures=captures)
    return varied


def snapshot_trace_tests() -> dict[str, Any]:
    """Run the tests of trace, and return the recorded results by case name."""
    recorder = TraceRecorder(_VARIANTS_OF_TEST)
    with recorder.installed():
        if pytest.main([*_TRACE_TESTS, "-p", "no:cacheprovider", "--no-header", "--tb=line", "-qq"], plugins=[recorder]):
            raise SystemExit("the tests of trace do not pass")
    return recorder.results


# Records


def offline_result(record: Path, options: Mapping[str, str]) -> Any:
    """Run the last stage of locate or trace. Return its outcome and the data of its screen, or the reason for a refusal."""
    is_locate = "midonet_vm" in options
    stages, stage, screen_name = (locate, locate.show_status, "vm_screen") if is_locate else (trace, trace.show_trace, "path_screen")
    try:
        with as_user_error(), mock.patch.object(stages, screen_name, wraps=getattr(stages, screen_name)) as screen:
            run = state_of(Record.open(record), "locate" if is_locate else "trace", **options)
            stage(run)
    except UserError as error:
        return str(error)
    _page, ports, answer, *_notes = screen.call_args.args
    if is_locate:
        ports = [{**port, "stages": _with_snapshot_keys(port["stages"])} for port in ports]
    outcome = run.outcome
    return {
        "record": outcome.record,
        "outcome": outcome.verdict,
        "exceeded": outcome.fails,
        "summary": outcome.message,
        "last_line": outcome.summary,
        "tool_errors": outcome.tool_errors,
        **({"ports": ports, "answer": _with_snapshot_keys(answer)} if is_locate else {"path": answer}),
    }


def _with_snapshot_keys(value: Any) -> Any:
    """Rename the keys of a VM's status to those that the snapshots of other commits have."""
    if isinstance(value, dict):
        return {_SNAPSHOT_KEYS.get(key, key): _with_snapshot_keys(item) for key, item in value.items()}
    return list(map(_with_snapshot_keys, value)) if isinstance(value, list) else value


def snapshot_record(source: Path) -> dict[str, Any]:
    """Analyse a copy of a record, and return its facts and traces by case name."""
    name = source.name.partition("@")[0]
    with tempfile.TemporaryDirectory() as directory:
        path = Path(shutil.copytree(source, Path(directory) / "record"))
        analysis = Analysis.open(path)
        facts = {host: facts_of(analysis.record, host) for host in analysis.record.hosts()}  # as parsed, without any corrections
        fleet_facts = fleet.build(facts.values(), analysis.topology)
        results = {name: {"hosts": facts, "fleet": fleet_facts}}
        if name in _REAL_RECORDS or name.startswith("nsdb-"):
            results |= _snapshot_traces(path, name)
        return json.loads(json.dumps(results, default=to_json).replace(directory, ""))  # type: ignore[no-any-return]


def _snapshot_traces(record: Path, name: str) -> dict[str, Any]:
    """Run the trace that a record was made for, with variants. If there is none, simulate some between its VMs and the outside."""
    options = _REAL_RECORDS[name].vars if name in _REAL_RECORDS else {}
    if "midonet_to" in options or "midonet_vm" in options:
        recorder = TraceRecorder(_VARIANTS_OF_RECORD, name)
        with recorder.installed():
            result = offline_result(record, options)
        return {f"{name} trace": result, **recorder.results}
    endpoints = all_port_endpoints(Analysis.open(record).topology)
    ports = sorted(endpoint["port"] for endpoint in endpoints if endpoint["kind"] == "vm")[:_TRACED_VMS]
    pairs = permutations([*ports, "external"], 2)
    return {f"{name} {a} to {b}": offline_result(record, {"midonet_from": a, "midonet_to": b}) for a, b in pairs}


def main(directory: str, *subjects: str) -> None:
    """Write a snapshot for each subject that has none in the directory yet."""
    for subject in subjects:
        target = Path(directory) / f"{Path(subject).name}.json.gz"
        if not target.exists():
            results = snapshot_trace_tests() if subject == "traces" else snapshot_record(Path(subject))
            target.write_bytes(gzip.compress(json.dumps(results).encode(), compresslevel=1))
            gc.collect()  # the analysis pauses the collector, and hundreds of topologies would exhaust the memory


if __name__ == "__main__":
    main(*sys.argv[1:])
