# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Plan what each host samples during a watch, and analyse the outages that the samples show.

A watch samples paths, tunnels, links and services about once a second. An episode is a run of bad samples. The analysis finds how often
episodes recur, which host they have in common, and what else failed at the same time.
"""

from __future__ import annotations

import statistics
from collections.abc import Iterable, Iterator, Mapping, Sequence
from datetime import UTC, datetime
from itertools import pairwise
from typing import Annotated, Any

from msgspec import Struct

from ....module_utils._host.collector.command import is_word
from ....module_utils._host.connectivity.results import FIRST_BATCH, Probe
from ....module_utils._host.underlay.watch import COMMAND, TUNNEL_COMMAND, BadEpisode, Series
from ..texts import sentence
from .builders import fleet_fact
from .entry import Built, PairEntry, about
from .hosts import Host
from .index import Fleet


class Watched(PairEntry, kw_only=True):
    """The result of watching one host, path, link or service."""

    kind: Annotated[str, "What was watched: host (all its paths), path, tunnel, full_size, link, process, zookeeper, quorum, session, bgp."]
    name: Annotated[str, "The address, interface or program; empty if the host has only one of the kind."]
    label: Annotated[str | None, "What it is, in words."] = None
    start_s: Annotated[float | None, "When the watch of it began, in seconds since 1970."] = None
    watched_s: Annotated[int | None, "How long it was watched, in seconds."] = None
    ever_good: Annotated[bool | None, "Whether any sample was good, or the pings or the connectivity test just before."] = None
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
    """The samples of one watched path, link or service, with the host that took them and the peer at the other end, if any."""

    host: str
    peer: str
    series: Series
    worked_before: bool = False  # it passed the pings or the connectivity test that preceded the watch

    @property
    def kind(self) -> str:
        return self.series["kind"]

    @property
    def outages(self) -> list[BadEpisode]:
        """The episodes (runs of bad samples) that count as outages.

        A single lost ping does not count. A target that never had a good sample has no outages.
        """
        if self.series["bad_samples"] == self.series["samples"]:
            return []
        min_samples = _MIN_CONSECUTIVE_LOSSES if self.kind in _HOST_TO_HOST_KINDS else 1
        return [episode for episode in self.series["episodes"] if episode["samples"] >= min_samples]

    @property
    def label(self) -> str:
        """The name of the watched target in messages."""
        host, name = self.host, self.peer or self.series["name"]
        return {
            "host": f"all pings of {host}",
            "path": f"pings from {host} to {name}",
            "tunnel": f"tunnel packets between {host} and {name}",
            "full_size": f"full-size tunnel packets from {host} to {name}",
            "link": f"link {name} on {host}",
            "process": f"{name} on {host}",
            "zookeeper": f"ZooKeeper on {host}",
            "quorum": f"ZooKeeper's quorum on {host}",
            "session": f"ZooKeeper connection of {host}",
            "bgp": f"BGP session of {host} with {name}",
        }[self.kind]


_TUNNEL_KINDS = ("tunnel", "full_size")
_HOST_TO_HOST_KINDS = ("path", *_TUNNEL_KINDS)
_MIN_CONSECUTIVE_LOSSES = 2
# The tolerance when comparing times: samples are a second apart, and clock offsets are only measured over SSH.
_SLACK_S = 1.5
_PERIOD_TOLERANCE = 0.15
_MAX_NAMED = 3  # simultaneous outages to name in a message
_LAST_SECOND = 253_402_300_799  # the latest Unix time that datetime can represent

# What is watched on the hosts of a group, besides their paths and links.
_KINDS_OF_GROUP = {
    "compute": ("session", "process"),
    "gateway": ("session", "process", "bgp"),
    "zookeeper": ("zookeeper", "quorum"),
}


@fleet_fact("watched")
def build_watched(fleet: Fleet) -> Built[list[Watched] | None]:
    """List everything that a watch sampled; null without a watch."""
    watched_hosts = list(filter(_was_watched, fleet.hosts))
    if not watched_hosts:
        return None, about("not_applicable", "needs a watch, which did not run", [COMMAND])
    timelines = [_timeline(fleet, host, series) for host in watched_hosts for series in host.facts["watch"] or ()]
    timelines += _host_timelines([timeline for timeline in timelines if timeline.kind == "path"])
    possible_causes = [timeline for timeline in timelines if timeline.kind not in _HOST_TO_HOST_KINDS and timeline.outages]
    entries = [_summarise_timeline(timeline, possible_causes) for timeline in timelines]
    for host in watched_hosts:
        entries += _unknown_entries(host) if _watch_failed(host) else _unwatched_tunnels(fleet, host)
    return entries, about(evidence=[COMMAND, TUNNEL_COMMAND] if fleet.test_hosts else [COMMAND])


def outages(host: str, all_series: Iterable[Series]) -> list[str]:
    """Return one line of text for each outage that a host has seen, oldest first.

    A line describes only the start of its outage, so it does not change while the outage lasts.
    """
    timelines = [_Timeline(host, peer="", series=series) for series in all_series]
    beginnings: list[tuple[float, str, str]] = []
    for timeline in timelines:
        beginnings += [(episode["start_s"], timeline.label, episode["state"]) for episode in timeline.outages]
    beginnings.sort()
    return [f"{_clock_time(start)}  {label}: {state.replace('_', ' ')}" for start, label, state in beginnings]


def _was_watched(host: Host) -> bool:
    """Return whether a watch (sampling once a second) was attempted on the host, successfully or not."""
    return host.facts["watch"] is not None or _watch_failed(host)


def _watch_failed(host: Host) -> bool:
    """Return whether a watch was attempted on the host but produced no usable samples."""
    was_attempted = "watch" in host.about  # only then is a collection status recorded
    return was_attempted and host.collection_state("watch") == "unknown"


def _timeline(fleet: Fleet, host: Host, series: Series) -> _Timeline:
    """Wrap a host's series of samples, resolving the target address of a path or tunnel to the peer's inventory name."""
    if series["kind"] in _TUNNEL_KINDS:
        return _Timeline(host.name, fleet.test_hosts.get(series["name"], ""), series, worked_before=_passed_connectivity_test(host, series))
    if series["kind"] == "path":
        return _Timeline(host.name, fleet.name_by_address(series["name"]), series, worked_before=_has_answered_pings(host, series["name"]))
    return _Timeline(host.name, "", series)


def _has_answered_pings(host: Host, address: str) -> bool:
    """Return whether an address answered the host's pings in collection round 2, which shows that they are not filtered."""
    to_peers = (ping["received"] for ping in host.probes["ping"] or () if ping["peer"] == address)
    to_servers = (ping["received"] for ping in host.facts["server_pings"] or () if ping["peer"] == address)
    return any(to_peers) or any(to_servers)


def _remote_probes(host: Host) -> list[Probe]:
    """Return the probes that the host sent to other hosts in the connectivity test."""
    test = host.facts["connectivity"]
    if not test:
        return []
    return [probe for probe in test["probes"] or () if probe["flows"]]


def _passed_connectivity_test(host: Host, series: Series) -> bool:
    """Return whether a watched tunnel carried the preceding connectivity test's packets without loss.

    The test sends a second batch of flows only after a loss, so a probe with exactly FIRST_BATCH flows lost nothing.
    """
    latency_key = "udp_ms" if series["kind"] == "tunnel" else "full_size_ms"
    lossless = (probe for probe in _remote_probes(host) if probe["address"] == series["name"] and probe["flows"] == FIRST_BATCH)
    return any(probe["times"].get(latency_key) is not None for probe in lossless)


def _unwatched_tunnels(fleet: Fleet, host: Host) -> Iterator[Watched]:
    """Yield an entry without results for each tunnel that the host probed in the connectivity test but did not watch."""
    watched = {series["name"] for series in host.facts["watch"] or () if series["kind"] == "tunnel"}
    for probe in _remote_probes(host):
        if probe["address"] not in watched:
            peer = fleet.test_hosts.get(probe["address"], "")
            yield Watched(host=host.name, peer=peer, kind="tunnel", name=probe["address"], reason=host.why_missing("watch"))


def _unknown_entries(host: Host) -> Iterator[Watched]:
    """Yield an entry without results for each kind of target that the host's failed watch should have sampled."""
    kinds = ["host", "path", "link"]
    for group in host.groups:
        kinds += _KINDS_OF_GROUP.get(group, ())
    for kind in dict.fromkeys(kinds):
        yield Watched(host=host.name, peer="", kind=kind, name="", reason=host.why_missing("watch"))


# --- which host the lost pings have in common


def _host_timelines(paths: Sequence[_Timeline]) -> list[_Timeline]:
    """Derive from the ping timelines one timeline for each host, showing when that host itself dropped off the network.

    Paths that never worked are ignored, and ping targets outside the inventory get no timeline.
    """
    paths_by_end: dict[str, list[_Timeline]] = {}
    for path in paths:
        if path.series["samples"] > path.series["bad_samples"]:
            for end in _ends(path):
                paths_by_end.setdefault(end, []).append(path)
    inventory_hosts = {path.host for path in paths} | {path.peer for path in paths}
    hosts = sorted(inventory_hosts.intersection(paths_by_end))
    return [_host_timeline(host, paths_by_end) for host in hosts]


def _ends(path: _Timeline) -> tuple[str, str]:
    """Return a ping path's (source host, target). The target is an inventory name if it has one, and otherwise an address."""
    return path.host, path.peer or path.series["name"]


def _other_end(path: _Timeline, end: str) -> str:
    """Return the host or address at the opposite end of a ping path from `end`."""
    near, far = _ends(path)
    return far if end == near else near


def _host_timeline(host: str, paths_by_end: Mapping[str, Sequence[_Timeline]]) -> _Timeline:
    """Build a timeline of the ping outages that this host caused. It has no episodes unless the host caused most outages on its paths.

    Args:
        paths_by_end: The ping timelines that start or end at each host.
    """
    paths = paths_by_end[host]
    outages = [(_other_end(path, host), outage) for path in paths for outage in path.outages]
    caused_by_host = [outage for partner, outage in outages if _is_caused_by_host(host, partner, outage, paths_by_end)]
    # When a network loses packets at random, some losses coincide at one host by chance.
    episodes = _merge_overlapping(caused_by_host) if 2 * len(caused_by_host) > len(outages) else []
    start_s = min(path.series["start_s"] for path in paths)
    end_s = max(path.series["end_s"] for path in paths)
    bad_samples = sum(episode["samples"] for episode in episodes)
    # Each of these paths worked at some time, so the host has at least one good sample.
    samples = max(bad_samples + 1, *(path.series["samples"] for path in paths))
    series = Series(kind="host", name="", start_s=start_s, end_s=end_s, samples=samples, bad_samples=bad_samples, episodes=episodes)
    return _Timeline(host, peer="", series=series)


def _is_caused_by_host(host: str, partner: str, outage: BadEpisode, paths_by_end: Mapping[str, Sequence[_Timeline]]) -> bool:
    """Return whether a ping outage between a host and a partner is the host's fault.

    The host must have lost contact with at least two partners at that time. If it lost all its partners, this partner must have lost fewer.
    If it lost only some, this partner must have lost contact with no other host.
    """
    lost_by_host = _lost_partners(host, outage, paths_by_end)
    if len(lost_by_host) < 2:
        return False
    all_partners = {_other_end(path, host) for path in paths_by_end[host]}
    if lost_by_host == all_partners:
        return len(lost_by_host) > len(_lost_partners(partner, outage, paths_by_end))
    return _lost_partners(partner, outage, paths_by_end) == {host}


def _lost_partners(end: str, outage: BadEpisode, paths_by_end: Mapping[str, Sequence[_Timeline]]) -> set[str]:
    """Return the hosts or addresses with which the host `end` had a ping outage at the same time as the given outage."""
    return {_other_end(path, end) for path in paths_by_end[end] if _overlaps_any(outage, path.outages)}


def _overlaps_any(episode: BadEpisode, others: Iterable[BadEpisode]) -> bool:
    """Return whether an episode overlaps any of the others in time, allowing for sampling and clock errors."""
    return any(episode["start_s"] - _SLACK_S <= other["end_s"] and other["start_s"] <= episode["end_s"] + _SLACK_S for other in others)


def _merge_overlapping(episodes: Iterable[BadEpisode]) -> list[BadEpisode]:
    """Reduce each group of overlapping episodes to the episode of median length.

    Several hosts observe the same outage, and each measures its start and end slightly differently.
    """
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


def _summarise_timeline(timeline: _Timeline, possible_causes: Sequence[_Timeline]) -> Watched:
    """Summarise how often and for how long a watched target failed, and what else failed at the same time.

    Args:
        possible_causes: The timelines of all hosts, links and services that had outages.
    """
    series = timeline.series
    if not series["samples"]:
        return Watched(
            host=timeline.host, peer=timeline.peer, kind=timeline.kind, name=series["name"], reason=f"{timeline.label} could not be sampled"
        )
    episodes = series["episodes"]
    # A stray lost ping must not hide the rhythm of the outages.
    main_episodes = timeline.outages or episodes
    coinciding = [cause for cause in possible_causes if cause is not timeline and _coincide(main_episodes, cause.outages)]
    labels = [cause.label for cause in coinciding]
    watched_s = round(series["end_s"] - series["start_s"])
    things = ", ".join(labels[:_MAX_NAMED])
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
        state=main_episodes[0]["state"] if main_episodes else "",
        period_s=_period_s(main_episodes, series),
        pattern=_describe_episodes(main_episodes, series, watched_s),
        alongside=sorted({cause.kind for cause in coinciding}),
        meanwhile=sentence(t"; at the same moments: {things} and {len(labels[_MAX_NAMED:])} more", t"; at the same moments: {things}", t""),
    )


def _coincide(episodes: Sequence[BadEpisode], others: Sequence[BadEpisode]) -> bool:
    """Return whether more than half of the episodes overlap one of the others in time."""
    overlapping = sum(_overlaps_any(episode, others) for episode in episodes)
    return 2 * overlapping > len(episodes)


def _period_s(episodes: Sequence[BadEpisode], series: Series) -> int:
    """Return the period in seconds with which episodes recur; 0 unless two thirds of their intervals are close to the median."""
    # An episode that was under way when the watch began has no known start.
    starts = [episode["start_s"] for episode in episodes if episode["start_s"] > series["start_s"] + _SLACK_S / 2]
    intervals = [later - earlier for earlier, later in pairwise(starts)]
    if not intervals:
        return 0
    median_s = statistics.median_low(intervals)
    regular = [interval for interval in intervals if abs(interval - median_s) <= _SLACK_S + median_s * _PERIOD_TOLERANCE]
    return round(statistics.mean(regular)) if 3 * len(regular) >= 2 * len(intervals) else 0


def _describe_episodes(episodes: Sequence[BadEpisode], series: Series, watched_s: int) -> str:
    """Describe the episodes, such as "for about 3 s every 30 s (4 times in 120 s, first at 03:14:07 UTC)"; "" if there are none."""
    if not episodes:
        return ""
    seconds = round(statistics.median(map(_duration_s, episodes)))
    length = sentence(t"for about {seconds} s", t"for less than a second")
    period, first = _period_s(episodes, series), _clock_time(episodes[0]["start_s"])
    if len(episodes) > 2:
        return sentence(
            t"{length} every {period} s ({len(episodes)} times in {watched_s} s, first at {first})",
            t"{length} at irregular intervals ({len(episodes)} times in {watched_s} s, first at {first})",
        )
    if len(episodes) == 2:
        return sentence(
            t"{length}, {period} s apart (twice in {watched_s} s, first at {first})", t"{length} (twice in {watched_s} s, first at {first})"
        )
    is_ongoing = episodes[0]["end_s"] >= series["end_s"]
    return f"from {first} to the end of the watch" if is_ongoing else f"{length} at {first} (once in {watched_s:,} s)"


def _clock_time(epoch_s: float) -> str:
    """Format a Unix time as "03:14:07 UTC", clamping it to the range that datetime accepts."""
    return datetime.fromtimestamp(min(max(epoch_s, 0), _LAST_SECOND), UTC).strftime("%H:%M:%S UTC")


# --- what each host samples

_NONE = "none"  # replaces an empty list, because the collector skips a command with an empty parameter


def parameters(hosts: Iterable[Host], fleet_facts: Mapping[str, Any]) -> dict[str, dict[str, list[str]]]:
    """Return the parameters of the watch command, except its duration, as {host: {parameter: values}}.

    Each host watches the peers and servers that it probed in round 2, and the interfaces that it uses.
    """
    links: dict[str, list[str]] = {}
    for link in (*(fleet_facts["used_links"] or ()), *(fleet_facts["cards"] or ())):
        links.setdefault(link.host, []).append(link.name or "")
    return {host.name: _parameters_of(host, fleet_facts["round_two"].get(host.name, {}), links.get(host.name, [])) for host in hosts}


def _parameters_of(host: Host, round_two: Mapping[str, Any], links: list[str]) -> dict[str, list[str]]:
    """Return one host's watch parameters, each as a sorted list of the values that the collector accepts, or ["none"].

    Args:
        round_two: The host's parameters in the second collection round.
        links: The names of the interfaces to watch.
    """
    peers = round_two.get("tunnel_peers", ())
    zookeeper_servers = round_two.get("zookeeper_servers", ())
    values_by_parameter = {
        "watch_groups": host.groups,
        "watch_address": [round_two.get("tunnel_address", "")],
        "watch_peers": peers,
        "watch_servers": [address for address in round_two.get("server_addresses", ()) if address not in peers],
        "watch_links": links,
        "watch_zookeeper_ports": [server.rpartition(":")[2] for server in zookeeper_servers],
    }
    return {name: sorted(set(filter(is_word, values))) or [_NONE] for name, values in values_by_parameter.items()}
