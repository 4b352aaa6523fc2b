# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The pictures of the HTML report as data; templates/pictures.html.j2 draws them. PRIVATE to the collection."""

from __future__ import annotations

from bisect import bisect
from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, NamedTuple

from ..model import STATUSES, Finding, Status
from ..texts import t, term
from .plain import natural

# States of a host and of a tunnel, worst first.
HOST_STATES = ("cause", "silent", "affected", "warning", "partial", "fine")
TUNNEL_STATES = ("lost", "narrow", "slow", "fine", "untested")

# The state of a tunnel when this check fails between its ends.
TUNNEL_CHECKS = {
    "underlay.ping.peer": "lost",
    "overlay.tunnel.delivery": "lost",
    "underlay.mtu.path": "narrow",
    "overlay.tunnel.large": "narrow",
    "underlay.ping.quality": "slow",
}
# The checks that are drawn even where they pass, and the values needed for that.
PICTURE_CHECKS: dict[str, tuple[str, ...]] = {
    **dict.fromkeys(TUNNEL_CHECKS, ()),
    "bgp.session": ("state",),
    "bgp.prefixes": ("prefixes_received",),
    "zookeeper.mode": ("mode",),
    "zookeeper.quorum": (),
    "cassandra.ring": (),
    "underlay.time.fleet": ("apart_s",),
}
_MOST_ENDS = 30  # rows of the tunnel matrix
_ROW = 80  # hosts per row
_CLOCK_LIMITS_S = (0.01, 0.1, 1, 10)
_CLOCK_BINS = ("< 10 ms", "< 100 ms", "< 1 s", "< 10 s", "≥ 10 s")

Labels = Mapping[str, Mapping[str, str]]


@dataclass(frozen=True)
class Row:
    """Hosts that share a rack or a role, each with its state."""

    name: str
    hosts: Sequence[tuple[str, str]]


class Cell(NamedTuple):
    """The worst state between two ends, a host that measured it, and how many of the tunnels are in that state."""

    state: str
    host: str
    number: int
    total: int

    @property
    def minority(self) -> bool:
        """Whether most of the tunnels are in a better state."""
        return self.number * 2 < self.total


@dataclass(frozen=True)
class Matrix:
    """Tunnels between hosts, or between racks when there are many. ends has a host to link to for each."""

    ends: Mapping[str, str]
    cells: Mapping[tuple[str, str], Cell]
    by_rack: bool


class Node(NamedTuple):
    """A box in a picture. It links to `host`."""

    name: str
    host: str
    status: Status
    detail: str


class Branch(NamedTuple):
    """The symptom group at `place` among those of its cause, and the groups that follow from it."""

    place: int
    group: Mapping[str, Any]
    children: list[Branch]


def draw(diagnosis: Mapping[str, Any], findings: Iterable[Finding], labels: Labels, fine: Iterable[tuple[str, str]] = ()) -> dict[str, Any]:
    """All pictures of the fleet by name. `findings` are those of PICTURE_CHECKS, including passes; they are read once."""
    of: dict[str, list[Finding]] = {check: [] for check in PICTURE_CHECKS}

    def probes() -> Iterable[Finding]:
        for one in findings:
            if one.check in TUNNEL_CHECKS:
                yield one
            elif one.status != "skipped":
                of[one.check].append(one)

    measured, states = tunnels(probes(), fine), host_states(diagnosis)
    return {
        "states": states,
        "rows": host_rows(labels, states),
        "tunnels": matrix(measured, labels),
        "bgp": _bgp(of["bgp.session"], of["bgp.prefixes"], labels),
        "zookeeper": _worst_first(_voter(one) for one in of["zookeeper.mode"]),
        "quorum": next((one.status for one in of["zookeeper.quorum"] if one.status in ("pass", "warn", "fail")), ""),
        "cassandra": _worst_first(_ring_node(one) for one in of["cassandra.ring"]),
        "clocks": _clocks(of["underlay.time.fleet"]),
    }


def host_states(diagnosis: Mapping[str, Any]) -> dict[str, str]:
    """The worst state of each host, worst first. Hosts without findings are left out."""
    states: dict[str, str] = {}
    incomplete = diagnosis["coverage"]["hosts"]["incomplete"]
    found: tuple[tuple[str, Iterable[str]], ...] = (
        ("cause", [host for cause in diagnosis["causes"] for host in hosts_at_fault(cause["findings"])]),
        ("silent", [one["host"] for one in incomplete if one["state"] != "partial"]),
        ("affected", [host for cause in diagnosis["causes"] for host in _hosts(cause["findings"]) | {*cause["explains"]["hosts"]}]),
        ("affected", _hosts(diagnosis["unconfirmed"])),
        ("warning", [host for warning in diagnosis["warnings"] for host in warning["hosts"]]),
        ("partial", [one["host"] for one in incomplete]),
        ("partial", [host for gap in diagnosis["verdict"]["not_checked"] for host in gap["hosts"]]),
    )
    for state, hosts in found:
        states.update(dict.fromkeys(sorted({*hosts} - {*states}, key=natural), state))
    return states


def _hosts(findings: Iterable[Mapping[str, Any]]) -> set[str]:
    return {one["subject"]["host"] for one in findings} - {""}


def hosts_at_fault(findings: Sequence[Mapping[str, Any]]) -> set[str]:
    """The hosts that findings blame. For pairs, these are the hosts that most of the pairs have in common."""
    pairs = [one["subject"] for one in findings if one["subject"]["kind"] == "pair"]
    ends = Counter(end for pair in pairs for end in (pair["host"], pair["peer"]) if end)
    most = max(ends.values(), default=0)
    both_ways = [(pair[near], pair[far]) for pair in pairs for near, far in (("host", "peer"), ("peer", "host"))]
    blamed = {host for host, peer in both_ways if host and ends[host] >= max(ends[peer], most / 2)}
    return _hosts(one for one in findings if one["subject"]["kind"] != "pair") | blamed


def host_rows(labels: Labels, states: Mapping[str, str]) -> list[Row]:
    """All hosts by rack, or by role when no rack is known, worst first. Large groups take several rows."""
    by = "rack" if any(known.get("rack") for known in labels.values()) else "role"
    groups: dict[str, list[tuple[str, str]]] = {}
    for host in sorted(labels, key=lambda host: (HOST_STATES.index(states.get(host, "fine")), natural(host))):
        groups.setdefault(labels[host].get(by, ""), []).append((host, states.get(host, "fine")))

    def badness(row: Row) -> tuple[Any, ...]:
        counted = Counter(state for _host, state in row.hosts)
        return [-counted[state] for state in HOST_STATES[:-1]], natural(row.name)

    return sorted((Row(name, hosts[at : at + _ROW]) for name, hosts in groups.items() for at in range(0, len(hosts), _ROW)), key=badness)


def tunnels(findings: Iterable[Finding], fine: Iterable[tuple[str, str]] = ()) -> dict[tuple[str, str], str]:
    """The worst state that was measured from one host to another."""
    found = dict.fromkeys(fine, "fine")
    for one in findings:
        ends = (one.subject.host, one.subject.peer)
        if one.status == "pass":
            found.setdefault(ends, "fine")
        elif one.status in ("fail", "warn"):
            state = TUNNEL_CHECKS[one.check] if one.status == "fail" else "slow"
            found[ends] = min(state, found.get(ends, state), key=TUNNEL_STATES.index)
    return {ends: state for ends, state in found.items() if all(ends)}


def matrix(found: Mapping[tuple[str, str], str], labels: Labels) -> Matrix | None:
    """Tunnels as a table; None when none was tested. If there are too many ends, the ones with the fewest faults share a row."""
    if not found:
        return None
    racks = {host: labels.get(host, {}).get("rack", "") for host in sorted({host for ends in found for host in ends})}
    by_rack = len(racks) > _MOST_ENDS and len({*racks.values()} - {""}) > 1
    end_of = {host: rack if by_rack and rack else host for host, rack in racks.items()}
    example = {end: host for host, end in end_of.items()}
    faults = Counter(end_of[host] for ends, state in found.items() if state != "fine" for host in ends)
    worst = sorted(example, key=lambda end: (-faults[end], natural(end)))[:_MOST_ENDS]
    kept = {end: example[end] for end in sorted(worst, key=natural)}
    others = t("picture.others", n=len(example) - len(kept))
    for host, end in end_of.items():
        if end not in kept:
            end_of[host] = others
            kept.setdefault(others, "")
    senders: dict[tuple[str, str], dict[str, list[str]]] = {}
    for (host, peer), state in found.items():
        senders.setdefault((end_of[host], end_of[peer]), {}).setdefault(state, []).append(host)
    cells = {}
    for ends, by_state in senders.items():
        state = min(by_state, key=TUNNEL_STATES.index)
        cells[ends] = Cell(state, min(by_state[state]), len(by_state[state]), sum(map(len, by_state.values())))
    return Matrix(kept, cells, by_rack)


def tree(cause: Mapping[str, Any]) -> list[Branch]:
    """The symptom groups of a cause, each once, below the nearest check that explains it."""
    top: list[Branch] = []
    left = [Branch(place, group, []) for place, group in enumerate(cause["symptoms"], start=1)]
    queue = [({one["check"] for one in cause["findings"]}, top)]
    for checks, children in queue:
        children.extend(one for one in left if checks.intersection(one.group["explained_by"]))
        left = [one for one in left if checks.isdisjoint(one.group["explained_by"])]
        queue.extend(({one.group["check"]}, one.children) for one in children)
    return top + left


def _node(finding: Finding, name: str, detail: str) -> Node:
    unknown = finding.status in ("unknown", "error")
    return Node(name or t("word.unknown"), finding.subject.host, finding.status, t("status.unknown") if unknown else detail)


def _worst_first(nodes: Iterable[Node]) -> list[Node]:
    return sorted(nodes, key=lambda one: (STATUSES.index(one.status), natural(one.name)))


def _bgp(sessions: Sequence[Finding], prefixes: Iterable[Finding], labels: Labels) -> list[tuple[str, list[Node]]]:
    """Each gateway with its neighbours. Gateways without any come first."""
    received = {one.subject: one for one in prefixes if one.status not in ("unknown", "error")}
    found: dict[str, list[Node]] = {host: [] for host, known in labels.items() if sessions and "gateway" in known.get("role", "")}
    for one in sessions:
        routes = received.get(one.subject, one)
        state = term(one.values.get("state", "")).replace("_", " ")
        detail = t("picture.session", state=state, n=routes.values.get("prefixes_received"))
        found.setdefault(one.subject.host, []).append(_node(routes if routes.status in ("fail", "warn") else one, one.subject.name, detail))
    gateways = [(host, _worst_first(peers)) for host, peers in found.items() if host]
    return sorted(gateways, key=lambda one: ([STATUSES.index(peer.status) for peer in one[1][:1]], natural(one[0])))


def _voter(finding: Finding) -> Node:
    mode = finding.values.get("mode") or (t("picture.not_serving") if finding.status == "fail" else t("picture.up"))
    return _node(finding, finding.subject.host, mode)


def _ring_node(finding: Finding) -> Node:
    down = t("picture.down", n=finding.values.get("down_views"), total=finding.values.get("viewers"))
    return _node(finding, finding.subject.host or finding.subject.name, t("picture.up") if finding.status == "pass" else down)


def _clocks(findings: Iterable[Finding]) -> dict[str, Any] | None:
    """ "bins": a histogram of (label, worst status, hosts); "outliers": the clocks that fail or warn, furthest first."""
    bins: dict[str, list[Status]] = {label: [] for label in _CLOCK_BINS}
    outliers = []
    for one in findings:
        apart = one.values.get("apart_s")
        bins.setdefault(t("picture.not_measured") if apart is None else _CLOCK_BINS[bisect(_CLOCK_LIMITS_S, apart)], []).append(one.status)
        if apart and one.status in ("fail", "warn"):
            offset = apart if one.values.get("ahead") else -apart
            outliers.append((-apart, _node(one, one.subject.host, t("word.seconds", n=f"{offset:+,.2f}"))))
    if not any(bins[label] for label in _CLOCK_BINS):
        return None
    return {
        "bins": [(label, min({*some}, key=STATUSES.index, default="pass"), len(some)) for label, some in bins.items()],
        "outliers": [node for _apart, node in sorted(outliers)],
    }
