# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Turn the samples of a watch into periods of failure.

During a watch, a host samples its paths, links, processes and connections once a second. It prints each run of consecutive equal samples as
one line.
"""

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
    start_s: float
    end_s: float
    sample_count: int
    value: str


def parse(text: str) -> Parsed[list[SampleRun]]:
    """Parse the output of underlay.watch or connectivity.watch: the start time, then one line per run of equal samples.

    Example input:
        start 1798269300.123456789
        ping 10.20.0.12 0 703 7 up
        ping 10.20.0.12 703 1006 3 lost
        links - 0 2010 20  eth0=1/2 eth1=1/4

    The columns are the kind, the name, the run's start and end in hundredths of a second since the start time, the number of samples, and
    the value.

    Returns:
        The runs in the order in which they ended, with their times in epoch seconds.
    """
    scan = Scan(text)
    runs: list[SampleRun] = []
    started_s: float | None = None
    for line, stripped in scan.complete_lines(reject_truncated=False):
        header = _START.fullmatch(stripped)
        run = _RUN.fullmatch(stripped)
        if header:
            started_s = float(header.group(1))
        elif run and started_s is not None:
            kind, name, start, end, samples, value = run.groups("")
            runs.append(SampleRun(kind, name, started_s + int(start) / 100, started_s + int(end) / 100, int(samples), value))
        else:
            scan.reject(line)
    return scan.result(runs, understood=started_s is not None)


class BadEpisode(TypedDict):
    """An uninterrupted period of failure."""

    start_s: Annotated[float, "When it began, in seconds since 1970 by the controller's clock."]
    end_s: Annotated[float, "When it ended, likewise."]
    samples: Annotated[int, "Bad samples in it (count)."]
    state: Annotated[str, "How it began: lost, down, silent, not_serving, stopped or gone."]


class Series(TypedDict):
    """The history of one path, link, process or connection that was sampled once a second."""

    kind: Annotated[str, "What it is: path, tunnel, full_size, link, process, zookeeper, quorum, session or bgp."]
    name: Annotated[str, "The address, interface or program; empty if the host has only one of the kind."]
    start_s: Annotated[float, "When sampling began, in seconds since 1970 by the controller's clock."]
    end_s: Annotated[float, "When it ended, likewise."]
    samples: Annotated[int, "Samples that gave a result (count)."]
    bad_samples: Annotated[int, "Samples that showed a failure (count)."]
    episodes: Annotated[list[BadEpisode], "When it was bad."]


# A span is a SampleRun whose value is a state: "up", "unknown", or a failure such as "down".
_SeriesStates = Iterator[Tuple[str, str, Sequence[SampleRun]]]  # (kind, name, spans) for each series

COMMAND = "underlay.watch"
TUNNEL_COMMAND = "connectivity.watch"


@subsystem("watch", [COMMAND, TUNNEL_COMMAND])
def build(evidence: Evidence) -> list[Series]:
    """Build a time series with the periods of failure for each path, link, process and connection that the host watched.

    The sampling commands may be called repeatedly. Each call is stored as a separate round, and all rounds are joined here.

    Raises:
        NotApplicable: The host was not watched.
        Missing: No call produced any samples.
    """
    calls = [(command_id, round_number) for command_id in (COMMAND, TUNNEL_COMMAND) for round_number in evidence.rounds_of(command_id)]
    if not calls:
        raise NotApplicable("this host was not watched")
    runs: dict[tuple[str, str], list[SampleRun]] = {}
    for command_id, round_number in calls:
        for run in evidence.read_optional(command_id, parse, round_number, allow_empty=False) or ():
            runs.setdefault((run.kind, run.name), []).append(run)
    if not runs:
        raise Missing.because_of(evidence.gaps, f"{COMMAND} took no samples", COMMAND)

    skew_s = (evidence.host.get("clock") or {}).get("skew_s") or 0
    all_series: list[Series] = []
    for (kind, name), target_runs in sorted(runs.items()):
        # One kind of sample can produce several series, such as one per interface.
        for series_kind, series_name, spans in _SERIES_CONVERTERS[kind](name, target_runs):
            all_series.append(_build_series(series_kind, series_name, spans, skew_s))
    return all_series


def _path_series(address: str, runs: Sequence[SampleRun]) -> _SeriesStates:
    """Yield the pings to one address as a series ("path", address, runs). Their values are already states, such as "up" or "lost"."""
    yield "path", address, runs


def _unchanged_series(name: str, runs: Sequence[SampleRun]) -> _SeriesStates:
    """Yield runs of samples unchanged as one series (kind, name, runs), because their values are already states such as "up"."""
    yield runs[0].kind, name, runs


def _zookeeper_series(_name: str, runs: Sequence[SampleRun]) -> _SeriesStates:
    """Split a ZooKeeper server's samples into two series (kind, name, runs), one for each kind of failure.

    "zookeeper" fails while the server does not respond ("silent"). "quorum" fails while it responds but is not serving, because it has lost
    its peers. Each series treats the other's failure as "up". The name is empty, because a host has only one such server.
    """
    yield "zookeeper", "", [run._replace(value="up" if run.value == "not_serving" else run.value) for run in runs]
    yield "quorum", "", [run._replace(value="up" if run.value == "silent" else run.value) for run in runs]


def _link_series(_name: str, runs: Sequence[SampleRun]) -> _SeriesStates:
    """Yield a series ("link", interface, up and down spans) for each watched interface.

    A sample such as "eth0=1/2 eth1=0/5" gives each interface's carrier (1 or 0) and its count of carrier changes. If the count changes
    between two samples that both have a carrier, the link flapped in between.
    """
    spans: dict[str, list[SampleRun]] = {}
    last_value: dict[str, str] = {}
    for run in runs:
        for link, value in _name_value_pairs(run):
            has_carrier = value.startswith("1/")
            previous_value = last_value.get(link, value)
            flapped_between_samples = has_carrier and previous_value.startswith("1/") and previous_value != value
            spans.setdefault(link, []).extend(_state_spans(run, is_up=has_carrier, was_interrupted=flapped_between_samples))
            last_value[link] = value
    for link in sorted(spans):
        yield "link", link, spans[link]


def _session_series(_name: str, runs: Sequence[SampleRun]) -> _SeriesStates:
    """Yield one series ("session", "", up and down spans) for the host's connections to ZooKeeper.

    The series is up as long as any connection persists, so short-lived clients do not affect it.
    """
    yield "session", "", _connection_spans(runs, peer=None)


def _bgp_series(_name: str, runs: Sequence[SampleRun]) -> _SeriesStates:
    """Yield a series ("bgp", peer address, up and down spans) for each BGP peer that had a lasting connection.

    A sample lists TCP connections as "ADDRESS=PORT". A connection must appear in at least two samples, which excludes the brief attempts
    that a peer rejects.
    """
    sample_counts: dict[tuple[str, str], int] = {}
    for run in runs:
        for connection in _name_value_pairs(run):
            sample_counts[connection] = sample_counts.get(connection, 0) + run.sample_count
    connected_peers = {address for (address, _port), samples in sample_counts.items() if samples > 1}
    for peer in sorted(connected_peers):
        yield "bgp", peer, _connection_spans(runs, peer)


def _connection_spans(runs: Sequence[SampleRun], peer: str | None) -> list[SampleRun]:
    """Convert samples of TCP connections into "up" and "down" spans.

    The state is down while there is no connection. If all connections were replaced between two samples, it was briefly down in between.

    Args:
        runs: Runs of equal samples in time order, whose values list connections as "ADDRESS=PORT".
        peer: The remote address to consider, or None for all.
    """
    spans: list[SampleRun] = []
    previous_connections: frozenset[tuple[str, str]] = frozenset()
    for run in runs:
        connections = frozenset((address, port) for address, port in _name_value_pairs(run) if peer is None or address == peer)
        was_replaced = bool(previous_connections) and previous_connections.isdisjoint(connections)
        spans += _state_spans(run, is_up=bool(connections), was_interrupted=was_replaced)
        previous_connections = connections
    return spans


def _state_spans(run: SampleRun, is_up: bool, was_interrupted: bool) -> list[SampleRun]:
    """Return a run of equal samples as spans with the value "up" or "down".

    `was_interrupted` means that an outage began and ended just before the run, between two samples. It is recorded as one extra "down"
    sample without a duration.
    """
    if not is_up:
        return [run._replace(value="down")]
    if was_interrupted:
        return [run._replace(end_s=run.start_s, sample_count=1, value="down"), run._replace(value="up")]
    return [run._replace(value="up")]


def _name_value_pairs(run: SampleRun) -> Iterator[tuple[str, str]]:
    """Yield (name, value) for each word of a sampled value such as "eth0=1/2 eth1=1/4"."""
    for word in run.value.split():
        name, _equals, value = word.rpartition("=")
        yield name, value


_SERIES_CONVERTERS = {
    "ping": _path_series,
    "links": _link_series,
    "process": _unchanged_series,
    "tunnel": _unchanged_series,
    "full_size": _unchanged_series,
    "zookeeper": _zookeeper_series,
    "sessions": _session_series,
    "bgp": _bgp_series,
}


def _build_series(kind: str, name: str, spans: Sequence[SampleRun], skew_s: float) -> Series:
    """Summarise the history of one watched object, merging consecutive failed spans into episodes.

    `spans` is in time order. Each has the value "up", "unknown" (ignored) or the name of a failure. `skew_s` is how far the host's clock is
    ahead of the controller's, and is subtracted from all times.
    """
    known_spans = [span for span in spans if span.value != "unknown"]
    episodes: list[BadEpisode] = []
    was_bad = False
    for span in known_spans:
        is_bad = span.value != "up"
        if is_bad and not was_bad:
            episodes.append(BadEpisode(start_s=round(span.start_s - skew_s, 2), end_s=0, samples=0, state=span.value))
        if is_bad:
            episodes[-1]["end_s"] = round(span.end_s - skew_s, 2)
            episodes[-1]["samples"] += span.sample_count
        was_bad = is_bad
    return Series(
        kind=kind,
        name=name,
        start_s=round(spans[0].start_s - skew_s, 2),
        end_s=round(spans[-1].end_s - skew_s, 2),
        samples=sum(span.sample_count for span in known_spans),
        bad_samples=sum(episode["samples"] for episode in episodes),
        episodes=episodes,
    )
