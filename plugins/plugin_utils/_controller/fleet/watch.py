# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What each host samples during a watch, and the outages: how often, on which host, and what else happened at those moments."""

from __future__ import annotations

import statistics
from collections.abc import Iterable, Iterator, Mapping, Sequence
from datetime import datetime, timezone
from itertools import pairwise
from typing import Annotated, Any

from msgspec import Struct

from ....module_utils._host.collector.command import is_word
from ....module_utils._host.connectivity.results import FIRST_BATCH, Probe
from ....module_utils._host.underlay.watch import COMMAND, TUNNEL_COMMAND, BadEpisode, Series
from ..texts import t
from .builders import fleet_fact
from .entry import Built, PairEntry, about
from .hosts import Host
from .index import Fleet


class Watched(PairEntry, kw_only=True):
    kind: Annotated[str, "What was watched: host (all its paths), path, tunnel, full_size, link, process, zookeeper, quorum, session, bgp."]
    name: Annotated[str, "The address, interface or program; empty if the host has only one of the kind."]
    label: Annotated[str | None, "What it is, in words."] = None
    start_s: Annotated[float | None, "When the watch of it began, in seconds since 1970."] = None
    watched_s: Annotated[int | None, "How long it was watched, in seconds."] = None
    ever_good: Annotated[bool | None, "Whether any sample was good, or the connectivity test just before."] = None
    episodes: Annotated[list[BadEpisode] | None, "When it was bad."] = None
    times: Annotated[int | None, "How often it was bad (count)."] = None
    longest: Annotated[int | None, "The most bad samples in a row (count)."] = None
    bad_ratio: Annotated[float | None, "The share of bad samples, 0 to 1."] = None
    state: Annotated[str | None, "How it was bad the first time: lost, down, silent, not_serving, stopped or gone."] = None
    period_s: Annotated[int | None, "Seconds from one episode to the next; 0 unless they are regular."] = None
    pattern: Annotated[str | None, "How often, how long and when it was bad, in words."] = None
    alongside: Annotated[list[str] | None, "The kinds of things that were bad at most of the same moments, on any host."] = None
    meanwhile: Annotated[str | None, "Those things, in words."] = None


class _Timeline(Struct):
    """The samples of one watched thing, with the host that took them and the peer they concern, if any."""

    host: str
    peer: str
    series: Series
    worked_before: bool = False  # in the connectivity test that preceded the watch

    @property
    def kind(self) -> str:
        return self.series["kind"]

    @property
    def outages(self) -> list[BadEpisode]:
        """The episodes (runs of bad samples) that count as outages: not single lost pings, and none if no sample was ever good."""
        if self.series["bad_samples"] == self.series["samples"]:
            return []
        least = _PINGS_IN_A_ROW if self.kind in _BETWEEN_HOSTS else 1
        return [episode for episode in self.series["episodes"] if episode["samples"] >= least]

    @property
    def label(self) -> str:
        return t(f"watched.{self.kind}", host=self.host, name=self.peer or self.series["name"])


_THROUGH_TUNNELS = ("tunnel", "full_size")
_BETWEEN_HOSTS = ("path", *_THROUGH_TUNNELS)
_PINGS_IN_A_ROW = 2
# Samples are a second apart, and the hosts' clocks are compared over SSH.
_SLACK_S = 1.5
_PERIOD_TOLERANCE = 0.15
_MAX_NAMED = 3
_LAST_SECOND = 253_402_300_799  # that datetime can show

# What is watched on the hosts of a group, besides their paths and links.
_KINDS_OF_GROUP = {
    "compute": ("session", "process"),
    "gateway": ("session", "process", "bgp"),
    "zookeeper": ("zookeeper", "quorum"),
}


@fleet_fact("watched")
def build_watched(fleet: Fleet) -> Built[list[Watched] | None]:
    """Everything that a watch sampled; null without a watch."""
    watched_hosts = list(filter(_was_watched, fleet.hosts))
    if not watched_hosts:
        return None, about("not_applicable", "needs a watch, which did not run", [COMMAND])
    timelines = [_timeline(fleet, host, series) for host in watched_hosts for series in host.facts["watch"] or ()]
    timelines += _host_timelines([timeline for timeline in timelines if timeline.kind == "path"])
    events = [timeline for timeline in timelines if timeline.kind not in _BETWEEN_HOSTS and timeline.outages]
    entries = [_entry(timeline, events) for timeline in timelines]
    for host in watched_hosts:
        entries += _unknown_entries(host) if _watch_failed(host) else _unwatched_tunnels(fleet, host)
    return entries, about(evidence=[COMMAND, TUNNEL_COMMAND] if fleet.test_hosts else [COMMAND])


def outages(host: str, all_series: Iterable[Series]) -> list[str]:
    """A line for the beginning of each outage that one host has seen, oldest first. It stays the same while the outage lasts."""
    timelines = [_Timeline(host, "", series) for series in all_series]
    beginnings = sorted((episode["start_s"], timeline.label, episode["state"]) for timeline in timelines for episode in timeline.outages)
    return [t("watch.outage", time=_clock_time(start), thing=label, state=state.replace("_", " ")) for start, label, state in beginnings]


def _was_watched(host: Host) -> bool:
    return host.facts["watch"] is not None or _watch_failed(host)


def _watch_failed(host: Host) -> bool:
    return host.state("watch") == "unknown" and "watch" in host.about


def _timeline(fleet: Fleet, host: Host, series: Series) -> _Timeline:
    if series["kind"] in _THROUGH_TUNNELS:
        return _Timeline(host.name, fleet.test_hosts.get(series["name"], ""), series, _passed_the_test(host, series))
    peer = fleet.named(series["name"]) if series["kind"] == "path" else ""
    return _Timeline(host.name, peer, series)


def _probes_of(host: Host) -> list[Probe]:
    """The host's connectivity test probes that went to other hosts."""
    test = host.facts["connectivity"]
    return [probe for probe in (test and test["probes"]) or () if probe["flows"]]


def _passed_the_test(host: Host, series: Series) -> bool:
    """Whether this tunnel answered in the connectivity test without loss. After a loss, FIRST_BATCH would not be the last batch."""
    key = "udp_ms" if series["kind"] == "tunnel" else "full_size_ms"
    lossless = (probe for probe in _probes_of(host) if probe["address"] == series["name"] and probe["flows"] == FIRST_BATCH)
    return any(probe["times"].get(key) is not None for probe in lossless)


def _unwatched_tunnels(fleet: Fleet, host: Host) -> Iterator[Watched]:
    watched = {series["name"] for series in host.facts["watch"] or () if series["kind"] == "tunnel"}
    for probe in _probes_of(host):
        if probe["address"] not in watched:
            peer = fleet.test_hosts.get(probe["address"], "")
            yield Watched(host=host.name, peer=peer, kind="tunnel", name=probe["address"], reason=host.why("watch"))


def _unknown_entries(host: Host) -> Iterator[Watched]:
    kinds = ["host", "path", "link"]
    for group in host.groups:
        kinds += _KINDS_OF_GROUP.get(group, ())
    for kind in dict.fromkeys(kinds):
        yield Watched(host=host.name, peer="", kind=kind, name="", reason=host.why("watch"))


# --- which host the lost pings have in common


def _host_timelines(paths: Sequence[_Timeline]) -> list[_Timeline]:
    """For each host that pinged others, the times at which it was the one that dropped off the network."""
    paths_by_end: dict[str, list[_Timeline]] = {}
    for path in paths:
        if path.series["samples"] > path.series["bad_samples"]:
            for end in _ends(path):
                paths_by_end.setdefault(end, []).append(path)
    observers = {path.host for path in paths}
    hosts = sorted(observers.union(path.peer for path in paths).intersection(paths_by_end))
    return [_host_timeline(host, paths_by_end) for host in hosts]


def _ends(path: _Timeline) -> tuple[str, str]:
    return path.host, path.peer or path.series["name"]


def _other_end(path: _Timeline, end: str) -> str:
    near, far = _ends(path)
    return far if end == near else near


def _host_timeline(host: str, paths_by_end: Mapping[str, Sequence[_Timeline]]) -> _Timeline:
    """A track of the path outages that are this host's fault. It has no episodes unless most outages on its paths are."""
    paths = paths_by_end[host]
    outages = [(_other_end(path, host), outage) for path in paths for outage in path.outages]
    own_outages = [outage for partner, outage in outages if _is_centre(host, partner, outage, paths_by_end)]
    # When a network loses packets at random, some losses coincide at one host by chance.
    episodes = _merged(own_outages) if 2 * len(own_outages) > len(outages) else []
    start_s = min(path.series["start_s"] for path in paths)
    end_s = max(path.series["end_s"] for path in paths)
    bad_samples = sum(episode["samples"] for episode in episodes)
    samples = max(bad_samples + 1, *(path.series["samples"] for path in paths))  # each of these paths worked at some time
    series = Series(kind="host", name="", start_s=start_s, end_s=end_s, samples=samples, bad_samples=bad_samples, episodes=episodes)
    return _Timeline(host, "", series)


def _is_centre(host: str, partner: str, outage: BadEpisode, paths_by_end: Mapping[str, Sequence[_Timeline]]) -> bool:
    """Whether a path's outage is the fault of the host rather than of its partner at the other end.

    The host must have lost several partners at once. If it lost all, the partner must have lost fewer; otherwise, only the host.
    """
    lost_by_host = _lost_partners(host, outage, paths_by_end)
    if len(lost_by_host) < 2:
        return False
    if lost_by_host == {_other_end(path, host) for path in paths_by_end[host]}:
        return len(lost_by_host) > len(_lost_partners(partner, outage, paths_by_end))
    return _lost_partners(partner, outage, paths_by_end) == {host}


def _lost_partners(end: str, moment: BadEpisode, paths_by_end: Mapping[str, Sequence[_Timeline]]) -> set[str]:
    return {_other_end(path, end) for path in paths_by_end[end] if _overlaps_any(moment, path.outages)}


def _overlaps_any(episode: BadEpisode, others: Iterable[BadEpisode]) -> bool:
    return any(episode["start_s"] - _SLACK_S <= other["end_s"] and other["start_s"] <= episode["end_s"] + _SLACK_S for other in others)


def _merged(episodes: Iterable[BadEpisode]) -> list[BadEpisode]:
    """One episode for each group that overlaps in time: the one of median length, since each observer sees the edges a little off."""
    groups: list[list[BadEpisode]] = []
    end_s = float("-inf")
    for episode in sorted(episodes, key=lambda episode: episode["start_s"]):
        if episode["start_s"] > end_s:
            groups.append([])
        groups[-1].append(episode)
        end_s = max(end_s, episode["end_s"])
    return [sorted(group, key=_duration_s)[len(group) // 2] for group in groups]


def _duration_s(episode: BadEpisode) -> float:
    return episode["end_s"] - episode["start_s"]


# --- the entries


def _entry(timeline: _Timeline, events: Sequence[_Timeline]) -> Watched:
    series = timeline.series
    if not series["samples"]:
        return Watched(
            host=timeline.host, peer=timeline.peer, kind=timeline.kind, name=series["name"], reason=f"{timeline.label} could not be sampled"
        )
    episodes = series["episodes"]
    # A stray lost ping must not hide the rhythm of the outages.
    telling = timeline.outages or episodes
    coinciding = [event for event in events if event is not timeline and _coincide(telling, event.outages)]
    labels = [event.label for event in coinciding]
    watched_s = round(series["end_s"] - series["start_s"])
    return Watched(
        host=timeline.host,
        peer=timeline.peer,
        kind=timeline.kind,
        name=series["name"],
        label=timeline.label,
        start_s=series["start_s"],
        watched_s=watched_s,
        ever_good=timeline.worked_before or series["bad_samples"] < series["samples"],
        episodes=episodes,
        times=len(episodes),
        longest=max((episode["samples"] for episode in episodes), default=0),
        bad_ratio=series["bad_samples"] / series["samples"],
        state=telling[0]["state"] if telling else "",
        period_s=_period_s(telling, series),
        pattern=_pattern(telling, series, watched_s),
        alongside=sorted({event.kind for event in coinciding}),
        meanwhile=t("watch.meanwhile", things=", ".join(labels[:_MAX_NAMED]), more=len(labels[_MAX_NAMED:])),
    )


def _coincide(episodes: Sequence[BadEpisode], others: Sequence[BadEpisode]) -> bool:
    """Whether most of the episodes overlap one of the others."""
    overlapping = sum(_overlaps_any(episode, others) for episode in episodes)
    return 2 * overlapping > len(episodes)


def _period_s(episodes: Sequence[BadEpisode], series: Series) -> int:
    """The usual time from one episode to the next, if two thirds of the intervals agree on it; else 0."""
    # An episode that was under way when the watch began has no known start.
    starts = [episode["start_s"] for episode in episodes if episode["start_s"] > series["start_s"] + _SLACK_S / 2]
    intervals = [later - earlier for earlier, later in pairwise(starts)]
    if not intervals:
        return 0
    usual = statistics.median_low(intervals)
    regular = [interval for interval in intervals if abs(interval - usual) <= _SLACK_S + usual * _PERIOD_TOLERANCE]
    return round(statistics.mean(regular)) if 3 * len(regular) >= 2 * len(intervals) else 0


def _pattern(episodes: Sequence[BadEpisode], series: Series, watched_s: int) -> str:
    """The episodes in words, such as "for about 3 s every 30 s (4 times in 120 s, first at 03:14:07 UTC)"."""
    if not episodes:
        return ""
    seconds = round(statistics.median(map(_duration_s, episodes)))
    values = {
        "length": t("watch.length", seconds=seconds),
        "period": _period_s(episodes, series),
        "times": len(episodes),
        "watched": watched_s,
        "first": _clock_time(episodes[0]["start_s"]),
    }
    if len(episodes) > 1:
        return t("watch.repeated" if len(episodes) > 2 else "watch.twice", **values)
    lasts = episodes[0]["end_s"] >= series["end_s"]
    return t("watch.lasting" if lasts else "watch.once", **values)


def _clock_time(epoch_s: float) -> str:
    """The time of day, such as "03:14:07 UTC"."""
    return datetime.fromtimestamp(min(max(epoch_s, 0), _LAST_SECOND), timezone.utc).strftime("%H:%M:%S UTC")


# --- what each host samples

_NONE = "none"  # the collector leaves out a command whose parameter is empty


def parameters(hosts: Iterable[Host], fleet_facts: Mapping[str, Any]) -> dict[str, dict[str, list[str]]]:
    """By host, the parameters of underlay.watch apart from its duration: the peers and servers of round 2, and the links in use."""
    links: dict[str, list[str]] = {}
    for link in (*(fleet_facts["used_links"] or ()), *(fleet_facts["cards"] or ())):
        links.setdefault(link.host, []).append(link.name or "")
    return {host.name: _parameters_of(host, fleet_facts["round_two"].get(host.name, {}), links.get(host.name, [])) for host in hosts}


def _parameters_of(host: Host, round_two: Mapping[str, Any], links: list[str]) -> dict[str, list[str]]:
    peers = round_two.get("tunnel_peers", ())
    zookeeper_servers = round_two.get("zookeeper_servers", ())
    words = {
        "watch_groups": host.groups,
        "watch_address": [round_two.get("tunnel_address", "")],
        "watch_peers": peers,
        "watch_servers": [address for address in round_two.get("server_addresses", ()) if address not in peers],
        "watch_links": links,
        "watch_zookeeper_ports": [server.rpartition(":")[2] for server in zookeeper_servers],
    }
    return {name: sorted(set(filter(is_word, values))) or [_NONE] for name, values in words.items()}
