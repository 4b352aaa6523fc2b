# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Take one source of evidence at a time from a record with an outage, and find the diagnoses that then reassure wrongly."""

from __future__ import annotations

import json
import re
import shutil
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from dataclasses import replace
from itertools import groupby, product
from pathlib import Path
from typing import Any, NamedTuple

from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.check_details import CheckDetails
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.sources import nsdb_nodes
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis
from simulator import output_edits
from simulator.generate import fleet
from simulator.output_edits import OutputEdit
from simulator.write import write

from tests.support.edits import Edit, change_outputs, timed_out, unresponsive
from tests.support.fleets.generated import smallest
from tests.support.records import unpack
from tests.support.scenarios.schema import of_real_records

Diagnosis = Mapping[str, Any]
Change = Callable[[Output], Output]

_NSDB = "topology.nsdb"
_LEARNED_KINDS = ("MacEntry", "ArpEntry")
_IDLE_OUTPUTS = {"overlay.flow_sample": "0 of 0 flows\n", "underlay.ip_neigh": ""}


class Source(NamedTuple):
    """A piece of evidence. `remove` takes it from one collection, and is applied to the confirmation rounds too."""

    group: str
    name: str
    remove: Edit
    is_whole_command: bool = False  # the command then times out every time, so the run must not end with 0


def real_outages() -> list[str]:
    """Return the names of the real records of whole runs in which a fault breaks a function."""
    return [name for name, real in of_real_records().items() if real.playbook == "analyse" and real.truth.causes]


def flaws_of_real(name: str, directory: Path, only: str = "") -> list[str]:
    """Return the flaws() of a real record, working in an empty directory."""
    return flaws(unpack(name, directory), directory / "less", only)


def flaws_of_generated(fault: str, generation: str, directory: Path, only: str = "") -> list[str]:
    """Return the flaws() of the smallest fleet with this fault, working in an empty directory."""
    fleet_state, _expected = fleet(smallest((fault,), generation), generation, 1, (fault,))
    return flaws(write(fleet_state, directory / "whole").path, directory / "less", only)


def flaws(record: Path, scratch: Path, only: str = "") -> list[str]:
    """Describe each source without which the record's outage passes wrongly.

    Args:
        scratch: A directory that does not exist yet.
        only: The name of the one source to try, or "" for all.
    """
    whole = Analysis.open(record).diagnosis
    lost = {function["name"] for function in whole["functions"] if function["state"] == "broken"}
    if not lost:
        return []

    def without(sources: Sequence[Source]) -> Diagnosis:
        shutil.rmtree(scratch, ignore_errors=True)
        copy = Record.open(shutil.copytree(record, scratch))
        for collection in (copy, *copy.confirmation_rounds()):
            for source in sources:
                source.remove(collection)
        return Analysis.open(scratch).diagnosis

    found = []
    chosen = [source for source in _sources(Record.open(record), whole) if only in ("", source.name)]
    assert chosen
    for _group, members in groupby(chosen, key=lambda source: source.group):
        sources = list(members)
        # A cause that needs none of a group's sources needs no single one either. That saves two diagnoses in three.
        if len(sources) > 2 and _roots(without(sources)) & _roots(whole):
            continue
        for source in sources:
            found += [f"without {source.name}: {flaw}" for flaw in _flaws_of(without([source]), whole, lost, source)]
    return found


def _roots(diagnosis: Diagnosis) -> set[tuple[str, str, str]]:
    findings = (finding for cause in diagnosis["causes"] for finding in cause["findings"])
    return {(finding["check"], finding["subject"]["host"], finding["subject"]["peer"]) for finding in findings}


def _flaws_of(diagnosis: Diagnosis, whole: Diagnosis, lost: set[str], source: Source) -> Iterator[str]:
    yield from diagnosis["tool_errors"]
    if diagnosis["verdict"]["outcome"] in ("faults", "incomplete"):
        return
    if source.is_whole_command:
        yield "the run ends with 0"
    seen = [function["name"] for function in diagnosis["functions"] if function["state"] == "seen_working" and function["name"] in lost]
    if seen:
        yield f"{', '.join(seen)} seen working"
    # An idle cloud lacks no evidence. Its functions say that they were not tested.
    details = CheckDetails.of(diagnosis)
    newly_unchecked = _unchecked(diagnosis) - _unchecked(whole)
    concerns_all_functions = source.name.startswith("overlay.flow_sample")
    is_said = any(concerns_all_functions or lost.intersection(details[check].broken_functions) for check in newly_unchecked)
    if source.group != "idle" and not is_said:
        yield "nothing says what could not be checked"


def _unchecked(diagnosis: Diagnosis) -> set[str]:
    return {check for group in diagnosis["unknown"] for check in group["checks"]}


def _sources(record: Record, whole: Diagnosis) -> Iterator[Source]:
    """Yield the sources, group by group. Commands are taken only from the hosts of the causes, so that the others still look well."""
    everywhere = record.hosts()
    faulty = sorted({host for _check, *ends in _roots(whole) for host in ends}.intersection(everywhere)) or everywhere
    commands = {key for host in faulty for key in record.outputs(host)}
    commands |= {key for host in everywhere for key in record.outputs(host) if key[0].startswith("topology.")}
    for command, number in sorted(commands):
        role = command.partition(".")[0]
        hosts = everywhere if role == "topology" else faulty
        runs_twice = {(command, 1), (command, 2)} <= commands
        yield Source(role, f"{command} in round {number}", _timing_out(hosts, command, number), is_whole_command=not runs_twice)
        if runs_twice and number == 2:
            yield Source(role, f"{command} in both rounds", _timing_out(hosts, command, 1, 2), is_whole_command=True)
    for host in faulty:
        yield Source(host, f"an answer from {host}", unresponsive(host))
    kinds = _kinds_in(record)
    for kind in kinds:
        yield Source("kinds", f"the objects of kind {kind}", changing(everywhere, _NSDB, _without_section(kind)))
    for kind in filter(kinds.__contains__, _LEARNED_KINDS):
        yield Source("idle", f"learned entries of kind {kind}", changing(everywhere, _NSDB, without_entries(kind)))
    for command, text in _IDLE_OUTPUTS.items():
        yield Source("idle", f"entries in {command}", changing(faulty, command, OutputEdit(command=command, stdout=text).edited))


def _kinds_in(record: Record) -> list[str]:
    """Return the kinds of objects of which the record's snapshot of NSDB has any."""
    outputs = (record.outputs(host).get((_NSDB, 1)) for host in record.hosts())
    return sorted({kind for output in outputs if output for kind in re.findall(r"^### ([A-Z]\w+)\n\[\{", output.stdout, re.MULTILINE)})


def changing(hosts: Collection[str], command: str, change: Change) -> Edit:
    """Return an edit that applies a change to a command's output on those of the hosts that have it."""

    def edit(reading: Record) -> None:
        for host in set(hosts).intersection(reading.hosts()):
            change_outputs(reading, host, command, change)

    return edit


def _timing_out(hosts: Collection[str], command: str, *round_numbers: int) -> Edit:
    """Return an edit that lets a command time out on those of the hosts that ran it in these rounds."""

    def edit(reading: Record) -> None:
        for host, round_number in product(set(hosts).intersection(reading.hosts()), round_numbers):
            output = reading.outputs_in_file_of(host, command).get((command, round_number))
            if output and output.state != "timeout":
                timed_out(host, command, [round_number])(reading)

    return edit


def _without_section(kind: str) -> Change:
    """Return a change that loses a kind's objects on the way. The snapshot still says how many there were."""
    section = re.compile(rf"^### {kind}\n(?:\[.*\n)*", re.MULTILINE)
    return lambda output: replace(output, stdout=section.sub("", output.stdout))


def _with_folders(text: str, kind: str) -> str:
    """Add to an older snapshot of 5.x the folders of a kind of entry, which show that an empty table was found."""
    tree = nsdb_nodes.parse(text).data
    folder = kind.replace("Entry", "Table")
    if tree.generation != "v5" or folder in tree.node_counts:
        return text
    folders = [{"at": network["at"]} for network in tree.nodes["Network"]]
    counts = f'"{folder}": {len(folders)}, "Old{folder}": 0, "Old{kind}": 0, "OldVlanMacEntry": 0, '
    return re.sub(r'"listed": ?\{', rf"\g<0>{counts}", text, count=1) + f"### {folder}\n{json.dumps(folders)}\n"


def without_entries(kind: str) -> Change:
    """Return a change that lets all entries of a learned table expire."""

    def change(output: Output) -> Output:
        has_entries = f"### {kind}\n[{{" in output.stdout
        if not has_entries:
            return output
        return replace(output, stdout=_with_folders(output_edits.with_nodes(output.stdout, [{"kind": kind, "remove": True}]), kind))

    return change
