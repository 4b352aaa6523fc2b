#!/usr/bin/env python3
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What `trace` costs in the generator's public cloud, with another commit and with this tree, in turns.

    benchmarks/traces.py bdf7936b [--ports 10000] [--hosts 300] [--pairs 3] [--seed 1] [--classpath ARCHIVES]

live         the reader runs on this machine, against a real ZooKeeper. The hosts' other answers are replayed, and have no flows
live, twice  this tree in a cloud of twice the ports, against the other commit in the first cloud
of a record  both trace the record that the other commit's live trace has left, with the whole cloud in it

Figures are the processor time of the whole ansible-playbook command, with the reader and without ZooKeeper, as means over random pairs of
VMs. The screens are compared too. The exit code is 1 if they differ, or if a build gives no answer. Use a quiet machine: on a busy one,
the other commit's reading runs out of time. It needs Java, and Debian's zookeeper or --classpath.
"""

from __future__ import annotations

import argparse
import difflib
import json
import random
import re
import statistics
import sys
import tempfile
from pathlib import Path
from typing import NamedTuple

import whole
from topology import MEASURED, REAL_READING, Cloud, Run, running_cloud
from whole import Build

# isort: split
# topology.py has put the testbed on the path.
import zookeeper_server
from simulator import tenants
from simulator.model import Fleet

SERVICES = ("tcp/22", "tcp/80", "tcp/443", "icmp")
VERDICT = re.compile(r"The virtual topology (delivers|stops)")
# A whole reading has the times of its 10,000 newest nodes only. A part has those of all its nodes.
LAST_CHANGE = re.compile(r"; [^;]*? (?:last changed|was created) \d+ \w+ ago(?:, by Neutron)?")
# It stands at the end of a step's first line, and so between any two of its words.
STEP_LABEL = re.compile(r" +simulated$", re.MULTILINE)


class Question(NamedTuple):
    """The playbook's variables."""

    midonet_from: str
    midonet_to: str
    midonet_service: str


class Comparison(NamedTuple):
    """Both builds' runs, in the order of the questions."""

    title: str
    target: float
    old: list[Run]
    new: list[Run]


def draw_questions(fleet: Fleet, count: int, seed: int) -> list[Question]:
    """From any VM to one that it has a route to: by turns one with a floating IP, and one of its own tenant if there is another."""
    chance = random.Random(seed)
    vms = tenants.vm_ports(fleet)
    with_floating_ip = {floating["port_id"] for floating in fleet.neutron["floating_ips"]}
    questions = []
    for turn, source in enumerate(chance.sample(vms, count)):
        others = [vm for vm in vms if vm is not source]
        public = [vm for vm in others if vm["id"] in with_floating_ip]
        own = [vm for vm in others if vm["tenant_id"] == source["tenant_id"]]
        destination = chance.choice(own if own and turn % 2 else public)
        questions.append(Question(source["name"], destination["name"], chance.choice(SERVICES)))
    return questions


def trace_live(build: Build, cloud: Cloud, question: Question) -> Run:
    """Raises SystemExit if a reading of NSDB failed: a second attempt, or the API in its place, would spoil the figure."""
    run, _longest = cloud.run(build, "trace", question._asdict())
    readings = [reading for reading in cloud.readings() if "topology.nsdb" in reading.commands]
    if not readings or not all(reading.succeeded for reading in readings):
        raise SystemExit(f"{build.name} did not read NSDB to the end. Is the machine busy?\n{run.screen[-2000:]}")
    return answered(build, question, run, f"live, readings: {len(readings)}")


def trace_record(build: Build, record: Path, question: Question) -> Run:
    log = build.directory / "log"
    variables = json.dumps({**question._asdict(), "midonet_record": str(record)})
    command = [Path(sys.executable).with_name("ansible-playbook"), "midonet.diagnostics.trace", "-e", variables]
    used = json.loads(build.python("-c", MEASURED, log, build.directory, *command))
    return answered(build, question, Run(record, log.read_text("utf-8"), *used), "of a record")


def answered(build: Build, question: Question, run: Run, how: str) -> Run:
    """Print a line about the run and return it. Raises SystemExit if its screen has no verdict."""
    asked = " ".join(question)
    verdict = VERDICT.search(run.screen)
    if not verdict:
        raise SystemExit(f"{build.name} gave no answer to {asked} ({how}):\n{run.screen[-2000:]}")
    print(f"  {asked:<36}{build.name:<12}{how:<20}{verdict[1]:<10}{run.processor_s:>6.1f} s{run.largest_mb:>6.0f} MB", flush=True)
    return run


def answer_on(screen: str, question: Question) -> str:
    """From the description of the source on, without the report's path. What comes before is progress."""
    lines = screen.splitlines()
    start = lines.index(question.midonet_from)
    return "\n".join(line for line in lines[start:] if not line.startswith("report "))


def without_last_changes(answer: str) -> str:
    """In one line, because the clause moves the line breaks."""
    return LAST_CHANGE.sub("", " ".join(STEP_LABEL.sub("", answer).split()))


def compare_screens(comparison: Comparison, questions: list[Question]) -> bool:
    """Print how the screens compare, and return whether they agree."""
    equal = tolerated = different = 0
    for question, *runs in zip(questions, comparison.old, comparison.new, strict=True):
        old, new = (answer_on(run.screen, question) for run in runs)
        if old == new:
            equal += 1
        elif without_last_changes(old) == without_last_changes(new) and new.count(" ago") > old.count(" ago"):
            tolerated += 1
        else:
            different += 1
            print("\n".join(difflib.unified_diff(old.splitlines(), new.splitlines(), "other commit", "this tree", n=1, lineterm="")))
    print(f'screens, {comparison.title}: {equal} equal, {tolerated} equal but for an added "last changed" clause, {different} different')
    return not different


def print_table(old: Build, new: Build, comparisons: list[Comparison]) -> None:
    print(f"\n{'processor time, s':<36}{old.name:>12}{new.name:>12}{'ratio':>8}{'worst':>8}{'target':>8}")
    for title, target, old_runs, new_runs in comparisons:
        old_s, new_s = (statistics.mean(run.processor_s for run in runs) for runs in (old_runs, new_runs))
        worst = max(ours.processor_s / theirs.processor_s for theirs, ours in zip(old_runs, new_runs, strict=True))
        result = "met" if new_s / old_s <= target else "missed"
        print(f"{title:<36}{old_s:>12.1f}{new_s:>12.1f}{new_s / old_s:>8.2f}{worst:>8.2f}{target:>8.2f}  {result}")


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("commit", help="the other build")
    parser.add_argument("--ports", type=int, default=10_000, help="the targets are for the default")
    parser.add_argument("--hosts", type=int, default=300)
    parser.add_argument("--pairs", type=int, default=3, help="how many pairs of VMs are traced")
    parser.add_argument("--seed", type=int, default=1, help="of the pairs")
    parser.add_argument("--classpath", default=zookeeper_server.DEBIAN_CLASSPATH, help="ZooKeeper's Java archives")
    given = parser.parse_args()
    live = Comparison(f"live, {given.ports:,} ports", 0.25, [], [])
    twice = Comparison(f"live, {2 * given.ports:,} against {given.ports:,}", 0.3, live.old, [])
    recorded = Comparison(f"of a record, {given.ports:,} ports", 0.4, [], [])
    with tempfile.TemporaryDirectory(prefix="traces-") as name:
        old, new = whole.both_builds(given.commit, Path(name), REAL_READING)
        for build in (old, new):
            build.python("-m", "compileall", "-q", build.tree / "plugins")
        with running_cloud(Path(name, "once"), given.hosts, given.ports, 0, given.classpath) as cloud:
            questions = draw_questions(cloud.fleet, given.pairs, given.seed)
            for question in questions:
                live.old.append(trace_live(old, cloud, question))
                live.new.append(trace_live(new, cloud, question))
                # Not a copy, and its own build first: findings that are no longer valid would slow that one down.
                record = live.old[-1].record
                recorded.old.append(trace_record(old, record, question))
                recorded.new.append(trace_record(new, record, question))
        # The larger cloud begins with the same tenants.
        with running_cloud(Path(name, "twice"), given.hosts, 2 * given.ports, 0, given.classpath) as cloud:
            twice.new.extend(trace_live(new, cloud, question) for question in questions)
    agreements = [compare_screens(comparison, questions) for comparison in (live, recorded)]
    print_table(old, new, [live, twice, recorded])
    return 0 if all(agreements) else 1


if __name__ == "__main__":
    sys.exit(main())
