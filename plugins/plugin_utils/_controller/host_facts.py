# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""From the evidence of hosts to their facts: the first step of pipeline.py. PRIVATE to the collection.

Facts are made in batches, on all processors, and never stored in the record. In a large fleet they are compressed, and the workers that
receive the answers make them in advance (prepare), so that little is left to do when the last host has answered.
"""

from __future__ import annotations

import contextlib
import fcntl
import json
import os
import pickle
from collections.abc import Collection, Iterable, Iterator, Sequence
from contextlib import ExitStack
from pathlib import Path
from typing import IO, Any, NamedTuple

from ...module_utils._host import facts as host_facts
from . import fleet
from .model import crash_text
from .packed import LARGE_FLEET, PackedList, Packer
from .record.names import safe_name
from .record.record import Record, RecordError

_BATCH = 100
_TOGETHER = 20  # hosts whose evidence is in memory at the same time


class Batch(NamedTuple):
    """The facts of some hosts.

    errors    one line for each host whose facts broke our own code
    problems  what could not be read of the record
    """

    hosts: list[fleet.Host]
    errors: list[str]
    problems: list[str]


def facts_of(record: Record, host: str, skip: Collection[str] = ()) -> host_facts.HostFacts:
    """The facts of one host. skip: subsystems to leave unknown."""
    return host_facts.build(*_answer(record, host, skip, pack=False))


def _answer(record: Record, host: str, skip: Collection[str], pack: bool) -> tuple[Any, dict[str, Any]]:
    with record.files.holding("hosts", record.directory(host)):
        entry, outputs = record.host(host), record.outputs(host)
    about = {
        "name": host,
        "groups": list(entry.groups),
        "address": entry.address,
        "state": entry.state,
        "reason": entry.reason,
        "clock": dict(entry.clock),
        "generation": entry.generation,
        "skip": skip,
        "pack": PackedList if pack else list,
    }
    return outputs, about


def batches(record: Record, parts: Collection[str] = (), prepared: Path | None = None) -> Iterator[Batch]:
    """The facts of all hosts, in no particular order.

    parts     what checks need (Check.parts), besides what the fleet needs
    prepared  the directory that was given to prepare()
    """
    left = dict.fromkeys(record.hosts())
    pack = len(left) > LARGE_FLEET
    # API hosts go first, because reading their answers takes the most memory.
    topology = True
    for host in [host for host in left if "api" in record.planned_groups(host)]:
        ready = _prepared(record, parts, [prepared / f"{safe_name(host)}.api"] if prepared and topology else [], left)
        batch = next((one for one in ready if one.hosts), None) or _batch(record, [host], parts, pack, 1, topology)
        left.pop(host, None)
        # The fleet uses only the first complete topology, but an operator's check may want each of them.
        topology = "topology" in parts or (topology and not any(one.state("topology") == "known" for one in batch.hosts))
        yield batch
    yield from _prepared(record, parts, prepared.glob("*.facts") if prepared else (), left)
    hosts = list(left)
    work = [hosts[start : start + _BATCH] for start in range(0, len(hosts), _BATCH)]
    shares = max(1, min(_processors(), len(work)))
    with ExitStack() as stack:
        others = [_in_a_child((_batch(record, some, parts, pack) for some in work[number::shares]), stack) for number in range(1, shares)]
        for number, some in enumerate(work):
            yield (_next(others[number % shares - 1]) if number % shares else None) or _batch(record, some, parts, pack)
    if pack:
        host_facts.forget()


def _prepared(record: Record, parts: Collection[str], paths: Iterable[Path], left: dict[str, None]) -> Iterator[Batch]:
    """Use up files of prepare(). Yields the hosts whose evidence has not changed since, and removes them from `left`."""
    for path in sorted(paths):
        with contextlib.suppress(OSError, EOFError, pickle.UnpicklingError):
            kept, stamps, batch = pickle.loads(path.read_bytes())
            path.unlink()
            if set(kept) >= set(parts):
                with record.files.holding("hosts"):
                    valid = [one for one in batch.hosts if one.name in left and record.stamp(one.name) == stamps[one.name]]
                for host in valid:
                    del left[host.name]
                yield Batch(valid, [], batch.problems)


def prepare(path: Path, host: str, parts: Collection[str], directory: Path, alone: bool = False) -> None:
    """Note that a host's answer is in the record at `path`. The caller that fills a batch makes its facts, for batches() to find.

    directory  for the queue and the results. It must be private to this run, because they are pickled.
    alone      it is an API host, whose facts are made at once
    Raises OSError and RecordError.
    """
    directory.mkdir(mode=0o700, exist_ok=True)
    hosts = [host]
    if not alone:
        with (directory / "queue").open("a+", encoding="utf-8") as queue:
            fcntl.flock(queue, fcntl.LOCK_EX)
            queue.write(json.dumps(host) + "\n")
            queue.seek(0)
            lines = queue.readlines()
            if len(lines) < _BATCH:
                return
            queue.truncate(0)
        hosts = sorted(set(map(json.loads, lines)))
    record = Record.open(path)
    stamps = {name: record.stamp(name) for name in hosts}
    with (directory / f"{safe_name(host)}.{'api' if alone else 'facts'}").open("wb") as stream:
        pickle.dump((parts, stamps, _batch(record, hosts, parts, pack=True)), stream)


def _batch(
    record: Record, names: Sequence[str], parts: Collection[str], pack: bool, together: int = _TOGETHER, topology: bool = True
) -> Batch:
    packer, errors = Packer() if pack else None, []
    hosts: list[fleet.Host] = []
    for_checks = "topology" in parts  # they cannot read packed lists
    skip = [] if topology else ["topology"]
    if "links" not in parts and "datapath.ports" not in parts:
        skip.append("tap counters")
    for start in range(0, len(names), together):
        try:
            some = names[start : start + together]
            with record.files.holding("hosts"):
                made = host_facts.build_each([_answer(record, name, skip, pack and not for_checks) for name in some])
            hosts += [fleet.read_host(facts, parts, packer) for facts in made]
        except RecordError:
            raise
        except Exception as error:
            if together > 1:
                return _batch(record, names, parts, pack, together=1)
            errors.append(f"facts of {names[start]}: {crash_text(error)}")
    return Batch(hosts, errors, record.problems)


def _processors() -> int:
    return len(os.sched_getaffinity(0)) if hasattr(os, "sched_getaffinity") else os.cpu_count() or 1


def _in_a_child(work: Iterator[Batch], stack: ExitStack) -> IO[bytes] | None:
    """Run a generator in a process of its own. Returns the stream of its pickled results, or None if there is no process to be had."""
    reading, writing = os.pipe()
    try:
        child = os.fork()
    except OSError:
        os.close(reading)
        os.close(writing)
        return None
    if child == 0:
        try:
            os.close(reading)
            with os.fdopen(writing, "wb") as stream:
                for batch in work:
                    pickle.dump(batch, stream)
                    stream.flush()
        finally:
            os._exit(0)
    os.close(writing)
    stack.callback(_wait, child)
    return stack.enter_context(os.fdopen(reading, "rb"))


def _next(stream: IO[bytes] | None) -> Any:
    """None when the process could not say it, or has died."""
    with contextlib.suppress(EOFError, OSError, pickle.UnpicklingError):
        return pickle.load(stream) if stream else None
    return None


def _wait(child: int) -> None:
    with contextlib.suppress(ChildProcessError):
        os.waitpid(child, 0)
