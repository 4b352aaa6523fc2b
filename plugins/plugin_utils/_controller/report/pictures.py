# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The pictures of the HTML report as data; templates/pictures.html.j2 draws them."""

from __future__ import annotations

from bisect import bisect
from collections import Counter, defaultdict
from collections.abc import Iterable, Mapping, Sequence
from itertools import chain
from typing import Any

from msgspec import Struct

from ..diagnosis.check_details import CheckDetails
from ..diagnosis.entries import symptoms_of, unresponsive_hosts
from ..diagnosis.impact import hosts_at_fault
from ..diagnosis.types import Diagnosis, FindingEntry, NumberedCause
from ..model import STATUSES, Finding, Status
from ..texts import t, term
from ..texts.plain import natural
from ..topology.model import group_by

# States of a host and of a tunnel, worst first.
HOST_STATES = ("cause", "silent", "affected", "warning", "partial", "fine")
_WORKING_STATES = ("pinged", "fine", "tested")
TUNNEL_STATES = ("lost", "narrow", "slow", *_WORKING_STATES, "untested")
# The values that each picture needs from the findings of its checks, including those that pass.
_VALUES_DRAWN = {
    "bgp_sessions": ("session.state",),
    "bgp_prefixes": ("session.prefixes_received",),
    "voters": ("mode",),
    "clocks": ("apart_s",),
}
_MAX_ENDS = 30  # rows of the tunnel matrix
_ROW = 80  # hosts per row
_CLOCK_LIMITS_S = (0.01, 0.1, 1, 10)
_CLOCK_BINS = ("< 10 ms", "< 100 ms", "< 1 s", "< 10 s", "≥ 10 s")

Labels = Mapping[str, Mapping[str, str]]


class Row(Struct, frozen=True):
    """Hosts that share a rack or a role, each with its state."""

    name: str
    hosts: Sequence[tuple[str, str]]


class Cell(Struct, frozen=True):
    """The worst state between two ends, a host that measured it, and how many of the tunnels are in that state."""

    state: str
    host: str
    number: int
    total: int

    @property
    def minority(self) -> bool:
        """Whether it is a failure, and most of the tunnels are in a better state."""
        return self.state not in _WORKING_STATES and self.number * 2 < self.total


class Matrix(Struct, frozen=True):
    """Tunnels between hosts, or between racks when there are many. ends has a host to link to for each."""

    ends: Mapping[str, str]
    cells: Mapping[tuple[str, str], Cell]
    by_rack: bool


class Node(Struct, frozen=True, order=True):
    """A box in a picture. It links to `host`."""

    name: str
    host: str
    status: Status
    detail: str


class Branch(Struct, frozen=True):
    """The symptom group at `place` among those of its cause, and the groups that follow from it."""

    place: int
    group: Mapping[str, Any]
    children: list[Branch]


def checks_drawn(details: CheckDetails) -> dict[str, tuple[str, ...]]:
    """The checks that are drawn even where they pass, and the values needed for that."""
    in_pictures = {check: _VALUES_DRAWN.get(picture, ()) for check, picture in details.having("picture").items()}
    return {**dict.fromkeys(details.having("tunnel_map"), ()), **in_pictures}


def draw(diagnosis: Diagnosis, findings: Iterable[Finding], labels: Labels) -> dict[str, Any]:
    """All pictures of the fleet by name. `findings` are those of checks_drawn(), including passes; they are read once."""
    details = CheckDetails.of(diagnosis)
    tunnel_checks = details.having("tunnel_map")
    by_picture: dict[str | None, list[Finding]] = defaultdict(list)
    for finding in findings:
        picture = "tunnels" if finding.check in tunnel_checks else details[finding.check].picture
        if finding.status != "skipped":
            by_picture[picture].append(finding)
    states = host_states(diagnosis)
    quorum = (finding.status for finding in by_picture["quorum"] if finding.status in ("pass", "warn", "fail"))
    return {
        "states": states,
        "rows": host_rows(labels, states),
        "tunnels": matrix(tunnels(by_picture["tunnels"], details), labels),
        "bgp": _bgp(by_picture["bgp_sessions"], by_picture["bgp_prefixes"], labels),
        "zookeeper": _worst_first(_voter(finding) for finding in by_picture["voters"]),
        "quorum": next(quorum, ""),
        "cassandra": _worst_first(_ring_node(finding) for finding in by_picture["ring"]),
        "clocks": _clocks(by_picture["clocks"]),
    }


def host_states(diagnosis: Diagnosis) -> dict[str, str]:
    """The worst state of each host, worst first. Hosts without findings are left out."""
    states: dict[str, str] = {}

    def mark(state: str, hosts: Iterable[str]) -> None:
        for host in sorted(set(hosts), key=natural):
            states.setdefault(host, state)

    at_fault: set[str] = set()
    affected: set[str] = set()
    for cause in diagnosis["causes"]:
        at_fault.update(hosts_at_fault(cause))
        affected.update(_hosts(cause["findings"]), _suffering_hosts(cause))
    mark("cause", at_fault)
    mark("silent", (entry["host"] for entry in unresponsive_hosts(diagnosis)))
    mark("affected", affected)
    mark("affected", _hosts(diagnosis["unconfirmed"]))
    mark("warning", chain.from_iterable(warning["hosts"] for warning in (*diagnosis["warnings"], *diagnosis["unexplained"])))
    mark("partial", (entry["host"] for entry in diagnosis["coverage"]["hosts"]["incomplete"]))
    mark("partial", chain.from_iterable(gap["hosts"] for gap in diagnosis["verdict"]["not_checked"]))
    return states


def _hosts(findings: Iterable[FindingEntry]) -> set[str]:
    return {finding["subject"]["host"] for finding in findings} - {""}


def _suffering_hosts(cause: NumberedCause) -> set[str]:
    """The hosts with a symptom of their own or an affected VM, but not those that only probed a faulty host."""
    own_symptoms = [finding for finding in symptoms_of(cause) if not finding["subject"]["peer"]]
    return _hosts(own_symptoms).union(cause["impact"]["hosts"])


def host_rows(labels: Labels, states: Mapping[str, str]) -> list[Row]:
    """All hosts by rack, or by role when no rack is known, worst first. Large groups take several rows."""
    by = "rack" if any(known.get("rack") for known in labels.values()) else "role"
    groups: dict[str, list[tuple[str, str]]] = {}
    for host in sorted(labels, key=lambda host: (HOST_STATES.index(states.get(host, "fine")), natural(host))):
        groups.setdefault(labels[host].get(by, ""), []).append((host, states.get(host, "fine")))

    def badness(row: Row) -> tuple[Any, ...]:
        counted = Counter(state for _host, state in row.hosts)
        most_bad_hosts_first = [-counted[state] for state in HOST_STATES[:-1]]  # all states but "fine"
        return most_bad_hosts_first, natural(row.name)

    rows = []
    for name, hosts in groups.items():
        rows += [Row(name, hosts[start : start + _ROW]) for start in range(0, len(hosts), _ROW)]
    return sorted(rows, key=badness)


def tunnels(findings: Iterable[Finding], details: CheckDetails) -> dict[tuple[str, str], str]:
    """The state from one host to another: its worst failure, or else the best evidence that it works."""
    states_of = details.having("tunnel_map")
    failures: dict[tuple[str, str], str] = {}
    working: dict[tuple[str, str], str] = {}
    for finding in findings:
        ends = (finding.subject.host, finding.subject.peer)
        if finding.status == "pass":
            state = states_of[finding.check].passed
            working[ends] = max(state, working.get(ends, state), key=TUNNEL_STATES.index)
        elif finding.status in ("fail", "warn"):
            state = states_of[finding.check].failed if finding.status == "fail" else "slow"
            failures[ends] = min(state, failures.get(ends, state), key=TUNNEL_STATES.index)
    return {ends: state for ends, state in (working | failures).items() if all(ends)}


def matrix(states: Mapping[tuple[str, str], str], labels: Labels) -> Matrix | None:
    """Tunnels as a table; None when none was tested. If there are too many ends, the ones with the fewest faults share a row."""
    if not states:
        return None
    hosts = sorted(set(chain.from_iterable(states)))
    racks = {host: labels.get(host, {}).get("rack", "") for host in hosts}
    by_rack = len(hosts) > _MAX_ENDS and len(set(racks.values()) - {""}) > 1
    end_of = {host: host for host in hosts}
    if by_rack:
        end_of = {host: rack or host for host, rack in racks.items()}
    example_host = {end: host for host, end in end_of.items()}
    shown = {end: example_host[end] for end in _worst_ends(states, end_of)}
    others = t("picture.others", n=len(example_host) - len(shown))
    for host, end in end_of.items():
        if end not in shown:
            end_of[host] = others
            shown.setdefault(others, "")
    return Matrix(shown, _cells(states, end_of), by_rack)


def _worst_ends(states: Mapping[tuple[str, str], str], end_of: Mapping[str, str]) -> list[str]:
    """The ends with the most faulty tunnels, as many as the matrix has rows, in natural order."""
    faults = dict.fromkeys(end_of.values(), 0)
    for (host, peer), state in states.items():
        if state not in _WORKING_STATES:
            faults[end_of[host]] += 1
            faults[end_of[peer]] += 1
    worst_first = sorted(faults, key=lambda end: (-faults[end], natural(end)))
    return sorted(worst_first[:_MAX_ENDS], key=natural)


def _cells(states: Mapping[tuple[str, str], str], end_of: Mapping[str, str]) -> dict[tuple[str, str], Cell]:
    cells = {}
    for ends, pairs in group_by(states, lambda pair: (end_of[pair[0]], end_of[pair[1]])).items():
        worst = min((states[pair] for pair in pairs), key=TUNNEL_STATES.index)
        senders = [host for host, peer in pairs if states[host, peer] == worst]
        cells[ends] = Cell(worst, min(senders), len(senders), len(pairs))
    return cells


def tree(cause: NumberedCause) -> list[Branch]:
    """The symptom groups of a cause, each once, below the nearest check that explains it."""
    top: list[Branch] = []
    unplaced = [Branch(place, group, []) for place, group in enumerate(cause["symptoms"], start=1)]
    queue = [({root["check"] for root in cause["findings"]}, top)]
    for checks, children in queue:  # breadth-first: the queue grows during the loop
        children.extend(branch for branch in unplaced if checks.intersection(branch.group["explained_by"]))
        unplaced = [branch for branch in unplaced if checks.isdisjoint(branch.group["explained_by"])]
        queue.extend(({branch.group["check"]}, branch.children) for branch in children)
    return top + unplaced


def _node(finding: Finding, name: str, detail: str) -> Node:
    if finding.status in ("unknown", "error"):
        detail = t("status.unknown")
    return Node(name or t("word.unknown"), finding.subject.host, finding.status, detail)


def _worst_first(nodes: Iterable[Node]) -> list[Node]:
    return sorted(nodes, key=lambda node: (STATUSES.index(node.status), natural(node.name)))


def _bgp(sessions: Sequence[Finding], prefixes: Iterable[Finding], labels: Labels) -> list[tuple[str, list[Node]]]:
    """Each gateway with its neighbours. Gateways without any come first."""
    if not sessions:
        return []
    prefixes_of = {finding.subject: finding for finding in prefixes if finding.status not in ("unknown", "error")}
    neighbours: dict[str, list[Node]] = {host: [] for host in labels if "gateway" in labels[host].get("role", "")}
    for session in sessions:
        node = _bgp_neighbour(session, prefixes_of.get(session.subject, session))
        neighbours.setdefault(session.subject.host, []).append(node)

    def badness(host: str) -> tuple[int, str]:
        worst = min((STATUSES.index(node.status) for node in neighbours[host]), default=-1)
        return worst, natural(host)

    return [(host, _worst_first(neighbours[host])) for host in sorted(neighbours, key=badness) if host]


def _bgp_neighbour(session: Finding, prefixes: Finding) -> Node:
    state = term(session.values.get("session.state", "")).replace("_", " ")
    detail = t("picture.session", state=state, n=prefixes.values.get("session.prefixes_received"))
    decisive = prefixes if prefixes.status in ("fail", "warn") else session
    return _node(decisive, session.subject.name, detail)


def _voter(finding: Finding) -> Node:
    without_mode = t("picture.not_serving") if finding.status == "fail" else t("picture.up")
    return _node(finding, finding.subject.host, finding.values.get("mode") or without_mode)


def _ring_node(finding: Finding) -> Node:
    name = finding.subject.host or finding.subject.name
    if finding.status == "pass":
        return _node(finding, name, t("picture.up"))
    return _node(finding, name, t("picture.down", n=finding.values.get("down_views"), total=finding.values.get("viewers")))


def _clocks(findings: Iterable[Finding]) -> dict[str, Any] | None:
    """ "bins": a histogram of (label, worst status, hosts); "outliers": the clocks that fail or warn, furthest first."""
    bins: dict[str, list[Status]] = {label: [] for label in _CLOCK_BINS}
    outliers = []
    for finding in findings:
        apart = finding.values.get("apart_s")
        if apart is None:
            bins.setdefault(t("picture.not_measured"), []).append(finding.status)
            continue
        label = _CLOCK_BINS[bisect(_CLOCK_LIMITS_S, apart)]
        bins[label].append(finding.status)
        if apart and finding.status in ("fail", "warn"):
            offset = apart if finding.values.get("ahead") else -apart
            node = _node(finding, finding.subject.host, t("word.seconds", n=f"{offset:+,.2f}"))
            outliers.append((-apart, node))
    if not any(bins[label] for label in _CLOCK_BINS):
        return None
    return {
        "bins": [(label, min(set(statuses), key=STATUSES.index, default="pass"), len(statuses)) for label, statuses in bins.items()],
        "outliers": [node for _apart, node in sorted(outliers)],
    }
