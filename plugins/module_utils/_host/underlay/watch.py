# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What a watch saw on one host: for each thing that it sampled, when that was bad."""

from __future__ import annotations

import re
from typing import Iterator, NamedTuple, Sequence, Tuple, TypedDict

from ..annotated import Annotated
from ..evidence import Evidence, Missing, NotApplicable, subsystem
from ..parsing.lines import Scan
from ..parsing.parsed import Parsed

# busybox's date prints no fraction, or "%N".
_START = re.compile(r"start ([0-9]{1,11}(?:\.[0-9]{1,9})?)\S*")
_RUN = re.compile(r"(ping|tunnel|full_size|links|process|zookeeper|sessions|bgp) (\S+) ([0-9]{1,7}) ([0-9]{1,7}) ([0-9]{1,5})(?: +(.*))?")


class SampleRun(NamedTuple):
    """Consecutive samples with one value. Times are in seconds since 1970, by the host's clock."""

    kind: str
    name: str
    start: float
    end: float
    samples: int
    value: str


def parse(text: str) -> Parsed[list[SampleRun]]:
    """Read the output of underlay.watch and connectivity.watch: when it started, then one line for each run of equal samples.

        start 1798269300.123456789
        ping 10.20.0.12 0 703 7 up
        ping 10.20.0.12 703 1006 3 lost
        links - 0 2010 20  eth0=1/2 eth1=1/4

    The fields of a run are the kind, the name, from when and until when in hundredths of a second since the start, the number of samples,
    and the value.

    Returns the runs, in the order in which they ended.
    """
    scan = Scan(text)
    runs: list[SampleRun] = []
    started: float | None = None
    for line, stripped in scan.complete_lines(reject_truncated=False):
        header = _START.fullmatch(stripped)
        run = _RUN.fullmatch(stripped)
        if header:
            started = float(header.group(1))
        elif run and started is not None:
            kind, name, start, end, samples, value = run.groups("")
            runs.append(SampleRun(kind, name, started + int(start) / 100, started + int(end) / 100, int(samples), value))
        else:
            scan.reject(line)
    return scan.result(runs, understood=started is not None)


class BadEpisode(TypedDict):
    """A time in which something was bad without a break."""

    start_s: Annotated[float, "When it began, in seconds since 1970 by the controller's clock."]
    end_s: Annotated[float, "When it ended, likewise."]
    samples: Annotated[int, "Bad samples in it (count)."]
    state: Annotated[str, "How it began: lost, down, silent, not_serving, stopped or gone."]


class Series(TypedDict):
    """One thing that was sampled once a second."""

    kind: Annotated[str, "What it is: path, tunnel, full_size, link, process, zookeeper, quorum, session or bgp."]
    name: Annotated[str, "The address, interface or program; empty if the host has only one of the kind."]
    start_s: Annotated[float, "When sampling began, in seconds since 1970 by the controller's clock."]
    end_s: Annotated[float, "When it ended, likewise."]
    samples: Annotated[int, "Samples that gave a result (count)."]
    bad_samples: Annotated[int, "Those that were bad (count)."]
    episodes: Annotated[list[BadEpisode], "When it was bad."]


# A reading is a run whose value is a state: "up", "unknown", or what was wrong.
_SeriesStates = Iterator[Tuple[str, str, Sequence[SampleRun]]]  # kind, name and readings of each series

COMMAND = "underlay.watch"
TUNNEL_COMMAND = "connectivity.watch"


@subsystem("watch", [COMMAND, TUNNEL_COMMAND])
def build(evidence: Evidence) -> list[Series]:
    """The series of all calls of the watch. Each call is a round of its own."""
    calls = [(command_id, round_number) for command_id in (COMMAND, TUNNEL_COMMAND) for round_number in evidence.rounds_of(command_id)]
    if not calls:
        raise NotApplicable("this host was not watched")
    runs: dict[tuple[str, str], list[SampleRun]] = {}
    for command_id, round_number in calls:
        for run in evidence.read_optional(command_id, parse, round_number, empty_is_known=False) or ():
            runs.setdefault((run.kind, run.name), []).append(run)
    if not runs:
        raise Missing(evidence.describe_gaps() or f"{COMMAND} took no samples")

    skew_s = (evidence.host.get("clock") or {}).get("skew_s") or 0
    all_series: list[Series] = []
    for (kind, name), its_runs in sorted(runs.items()):
        all_series += [_series(*states, skew_s) for states in _EVALUATORS[kind](name, its_runs)]
    return all_series


def _evaluate_path(address: str, runs: Sequence[SampleRun]) -> _SeriesStates:
    yield "path", address, runs


def _as_sampled(name: str, runs: Sequence[SampleRun]) -> _SeriesStates:
    yield runs[0].kind, name, runs


def _evaluate_zookeeper(_name: str, runs: Sequence[SampleRun]) -> _SeriesStates:
    """Two series: "zookeeper" is bad while the server is silent, "quorum" while it answers without serving (it lost its peers)."""
    yield "zookeeper", "", [run._replace(value="up" if run.value == "not_serving" else run.value) for run in runs]
    yield "quorum", "", [run._replace(value="up" if run.value == "silent" else run.value) for run in runs]


def _evaluate_links(_name: str, runs: Sequence[SampleRun]) -> _SeriesStates:
    """One series per interface, from words LINK=CARRIER/CARRIER_CHANGES. A changed count reveals a flap between two samples."""
    spans: dict[str, list[SampleRun]] = {}
    last_value: dict[str, str] = {}
    for run in runs:
        for link, value in _pairs(run):
            has_carrier = value.startswith("1/")
            earlier = last_value.get(link, value)
            flapped_unseen = has_carrier and earlier.startswith("1/") and earlier != value
            spans.setdefault(link, []).extend(_state_spans(run, has_carrier, flapped_unseen))
            last_value[link] = value
    for link in sorted(spans):
        yield "link", link, spans[link]


def _evaluate_sessions(_name: str, runs: Sequence[SampleRun]) -> _SeriesStates:
    """One series for the connection to ZooKeeper. It is up while any connection lasts, so short-lived clients do not disturb it."""
    yield "session", "", _connection_spans(runs, None)


def _evaluate_bgp(_name: str, runs: Sequence[SampleRun]) -> _SeriesStates:
    """One series per BGP peer with a connection that was seen in two samples. Attempts that a peer rejects are shorter."""
    sightings: dict[tuple[str, str], int] = {}
    for run in runs:
        for connection in _pairs(run):
            sightings[connection] = sightings.get(connection, 0) + run.samples
    for peer in sorted({address for (address, _port), samples in sightings.items() if samples > 1}):
        yield "bgp", peer, _connection_spans(runs, peer)


def _connection_spans(runs: Sequence[SampleRun], peer: str | None) -> list[SampleRun]:
    """Readings that are down without a connection, or when all connections were replaced. peer: the remote address, or None for any."""
    spans: list[SampleRun] = []
    earlier: frozenset[tuple[str, str]] = frozenset()
    for run in runs:
        connections = frozenset(pair for pair in _pairs(run) if peer in (None, pair[0]))
        was_replaced = bool(earlier) and earlier.isdisjoint(connections)
        spans += _state_spans(run, bool(connections), was_replaced)
        earlier = connections
    return spans


def _state_spans(run: SampleRun, is_up: bool, was_interrupted: bool) -> list[SampleRun]:
    """A run as readings. An interruption that began and ended since the last sample counts as one bad sample without a duration."""
    if not is_up:
        return [run._replace(value="down")]
    if was_interrupted:
        return [run._replace(end=run.start, samples=1, value="down"), run._replace(value="up")]
    return [run._replace(value="up")]


def _pairs(run: SampleRun) -> Iterator[tuple[str, str]]:
    for word in run.value.split():
        name, _equals, value = word.rpartition("=")
        yield name, value


_EVALUATORS = {
    "ping": _evaluate_path,
    "links": _evaluate_links,
    "process": _as_sampled,
    "tunnel": _as_sampled,
    "full_size": _as_sampled,
    "zookeeper": _evaluate_zookeeper,
    "sessions": _evaluate_sessions,
    "bgp": _evaluate_bgp,
}


def _series(kind: str, name: str, spans: Sequence[SampleRun], skew_s: float) -> Series:
    """Merge consecutive bad readings into episodes, and convert times to the controller's clock."""
    known = [span for span in spans if span.value != "unknown"]
    episodes: list[BadEpisode] = []
    was_bad = False
    for span in known:
        is_bad = span.value != "up"
        if is_bad and not was_bad:
            episodes.append(BadEpisode(start_s=round(span.start - skew_s, 2), end_s=0, samples=0, state=span.value))
        if is_bad:
            episodes[-1]["end_s"] = round(span.end - skew_s, 2)
            episodes[-1]["samples"] += span.samples
        was_bad = is_bad
    return Series(
        kind=kind,
        name=name,
        start_s=round(spans[0].start - skew_s, 2),
        end_s=round(spans[-1].end - skew_s, 2),
        samples=sum(span.samples for span in known),
        bad_samples=sum(episode["samples"] for episode in episodes),
        episodes=episodes,
    )
