# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Prepare the data for the HTML report's pictures, which templates/pictures.html.j2 draws."""

from __future__ import annotations

from bisect import bisect
from collections import Counter, defaultdict
from collections.abc import Iterable, Mapping, Sequence
from itertools import chain
from typing import Any

from msgspec import Struct
from msgspec.structs import replace

from ..check_files.needed_values import PICTURE_VALUES
from ..diagnosis.check_details import CheckDetails
from ..diagnosis.entries import findings_of, subject_of, unresponsive_hosts
from ..diagnosis.hosts import hosts_affected, hosts_of
from ..diagnosis.impact import hosts_at_fault
from ..grouping import group_by
from ..model import STATUSES, Finding, Status
from ..record.diagnosis import Diagnosis, NumberedCause
from ..texts import sentence, term
from ..texts.plain import natural

# States of a host and of a tunnel, worst first.
HOST_STATES = ("cause", "silent", "affected", "warning", "partial", "unconfirmed", "fine")
_WORKING_STATES = ("pinged", "fine", "tested")
TUNNEL_STATES = ("lost", "narrow", "slow", *_WORKING_STATES, "untested")
_MAX_MATRIX_ROWS = 30  # rows of the tunnel matrix
_MAX_ROW_LENGTH = 80  # hosts per row
# The boundaries between the bins of the clock histogram.
_CLOCK_LIMITS_S = (0.01, 0.1, 1, 10)
_CLOCK_BINS = ("< 10 ms", "< 100 ms", "< 1 s", "< 10 s", "≥ 10 s")

Labels = Mapping[str, Mapping[str, str]]


class Row(Struct, frozen=True):
    """A row of the host map: the name of a rack or role, and its hosts as (name, state)."""

    name: str
    hosts: Sequence[tuple[str, str]]


class Cell(Struct, frozen=True):
    """A cell of the tunnel matrix, which summarises the tunnels from one host or rack to another.

    Attributes:
        state: The worst state among the tunnels.
        host: A host that measured this state.
        number: How many tunnels are in this state.
        total: How many tunnels the cell covers.
    """

    state: str
    host: str
    number: int
    total: int

    @property
    def minority(self) -> bool:
        """Whether the cell shows a failure although most of its tunnels are in a better state."""
        return self.state not in _WORKING_STATES and self.number * 2 < self.total


class Matrix(Struct, frozen=True):
    """The state of the tunnels between hosts, or between racks in a large fleet.

    Attributes:
        ends: The row and column labels, each with a host to link to ("" for the row that combines the remaining hosts).
        cells: The cells by (sender's label, receiver's label).
        by_rack: Whether the labels are racks.
    """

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
    """A node in a cause's tree of symptoms.

    Attributes:
        place: The group's position among the cause's symptom groups, starting at 1.
        group: The symptoms that come from one check (a SymptomGroup).
        children: The groups that this group explains.
    """

    place: int
    group: Mapping[str, Any]
    children: list[Branch]


def checks_drawn(details: CheckDetails) -> dict[str, tuple[str, ...]]:
    """Return the IDs of the checks that pictures show even when they pass, each with the names of the values that it must supply."""
    in_pictures = {check: PICTURE_VALUES.get(picture, ()) for check, picture in details.having("picture").items()}
    return {**dict.fromkeys(details.having("tunnel_map"), ()), **in_pictures}


def draw(diagnosis: Diagnosis, findings: Iterable[Finding], labels: Labels) -> dict[str, Any]:
    """Build the data for all pictures of the fleet, keyed by the names that the template uses.

    Args:
        findings: The findings of checks_drawn(), including passes. They are iterated only once.
        labels: Each host's "rack" and "role", as far as they are known.
    """
    details = CheckDetails.of(diagnosis)
    tunnel_checks = details.having("tunnel_map")
    by_picture: dict[str | None, list[Finding]] = defaultdict(list)
    for finding in findings:
        picture = "tunnels" if finding.check in tunnel_checks else details[finding.check].picture
        if finding.status != "skipped":
            by_picture[picture].append(finding)
    states = host_states(diagnosis)
    quorum_statuses = (finding.status for finding in by_picture["quorum"] if finding.status in ("pass", "warn", "fail"))
    return {
        "states": states,
        "rows": host_rows(labels, states),
        "tunnels": matrix(tunnels(by_picture["tunnels"], details), labels),
        "bgp": _bgp_neighbours_by_gateway(by_picture["bgp_sessions"], by_picture["bgp_prefixes"], labels, diagnosis["causes"]),
        "zookeeper": worst_first(_zookeeper_node(finding) for finding in by_picture["voters"]),
        "quorum": next(quorum_statuses, ""),
        "cassandra": worst_first(_cassandra_node(finding) for finding in by_picture["ring"]),
        "clocks": _clock_histogram(by_picture["clocks"]),
    }


def host_states(diagnosis: Diagnosis) -> dict[str, str]:
    """Return each host's worst state (one of HOST_STATES), worst first, leaving out the hosts that are fine."""
    states: dict[str, str] = {}

    def mark(state: str, hosts: Iterable[str]) -> None:
        """Give these hosts the state, unless an earlier call gave them a worse one."""
        for host in sorted(set(hosts), key=natural):
            states.setdefault(host, state)

    at_fault: set[str] = set()
    affected: set[str] = set()
    for cause in diagnosis["causes"]:
        at_fault.update(hosts_at_fault(cause))
        affected.update(hosts_affected(cause))
    mark("cause", at_fault)
    mark("silent", (entry["host"] for entry in unresponsive_hosts(diagnosis)))
    mark("affected", affected)
    mark("warning", chain.from_iterable(warning["hosts"] for warning in (*diagnosis["warnings"], *diagnosis["unexplained"])))
    mark("partial", (entry["host"] for entry in diagnosis["coverage"]["hosts"]["incomplete"]))
    mark("partial", chain.from_iterable(gap["hosts"] for gap in diagnosis["verdict"]["not_checked"]))
    mark("unconfirmed", hosts_of(diagnosis["unconfirmed"]))
    return states


def host_rows(labels: Labels, states: Mapping[str, str]) -> list[Row]:
    """Arrange all hosts in rows by rack, or by role if no rack is known, with the worst rows and hosts first.

    A large group takes several rows.

    Args:
        labels: Each host's "rack" and "role".
        states: Each host's state from host_states(). Missing hosts are fine.
    """
    group_label = "rack" if any(host_labels.get("rack") for host_labels in labels.values()) else "role"
    groups: dict[str, list[tuple[str, str]]] = {}
    for host in sorted(labels, key=lambda host: (HOST_STATES.index(states.get(host, "fine")), natural(host))):
        groups.setdefault(labels[host].get(group_label, ""), []).append((host, states.get(host, "fine")))

    def worst_first_key(row: Row) -> tuple[Any, ...]:
        state_counts = Counter(state for _host, state in row.hosts)
        most_bad_hosts_first = [-state_counts[state] for state in HOST_STATES[:-1]]  # all states but "fine"
        return most_bad_hosts_first, natural(row.name)

    rows = []
    for name, hosts in groups.items():
        rows += [Row(name, hosts[start : start + _MAX_ROW_LENGTH]) for start in range(0, len(hosts), _MAX_ROW_LENGTH)]
    return sorted(rows, key=worst_first_key)


def tunnels(findings: Iterable[Finding], details: CheckDetails) -> dict[tuple[str, str], str]:
    """Return the state (one of TUNNEL_STATES) of each tested tunnel, keyed by (sending host, peer).

    Each check's `tunnel_map` gives the state that its pass or failure implies, and a warning means "slow". A tunnel gets its worst failure,
    or else the strongest evidence that it works. TUNNEL_STATES is ordered worst first.
    """
    states_by_check = details.having("tunnel_map")
    failures: dict[tuple[str, str], str] = {}
    working: dict[tuple[str, str], str] = {}
    for finding in findings:
        ends = (finding.subject.host, finding.subject.peer)
        if finding.status == "pass":
            state = states_by_check[finding.check].passed
            working[ends] = max(state, working.get(ends, state), key=TUNNEL_STATES.index)
        elif finding.status in ("fail", "warn"):
            state = states_by_check[finding.check].failed if finding.status == "fail" else "slow"
            failures[ends] = min(state, failures.get(ends, state), key=TUNNEL_STATES.index)
    return {(host, peer): state for (host, peer), state in (working | failures).items() if host and peer}


def matrix(states: Mapping[tuple[str, str], str], labels: Labels) -> Matrix | None:
    """Arrange the tunnels' states as a table, or return None if no tunnel was tested.

    Each row and column is a host, or a rack if there are too many hosts and several racks are known. If there are still too
    many, the rows with the fewest faults are combined into one.

    Args:
        states: The state of each tunnel, by (sending host, peer).
        labels: Each host's labels, of which "rack" is used.
    """
    if not states:
        return None
    hosts = sorted(set(chain.from_iterable(states)))
    racks = {host: labels.get(host, {}).get("rack", "") for host in hosts}
    by_rack = len(hosts) > _MAX_MATRIX_ROWS and len(set(racks.values()) - {""}) > 1
    row_by_host = {host: host for host in hosts}
    if by_rack:
        row_by_host = {host: rack or host for host, rack in racks.items()}
    example_host_by_row = {row: host for host, row in row_by_host.items()}
    shown_rows = {row: example_host_by_row[row] for row in _worst_rows(states, row_by_host)}
    others_row = f"{len(example_host_by_row) - len(shown_rows):,} others"
    for host, row in row_by_host.items():
        if row not in shown_rows:
            row_by_host[host] = others_row
            shown_rows.setdefault(others_row, "")  # the combined row links to no host
    return Matrix(shown_rows, _cells(states, row_by_host), by_rack)


def _worst_rows(states: Mapping[tuple[str, str], str], row_by_host: Mapping[str, str]) -> list[str]:
    """Choose the rows of the tunnel matrix: the hosts or racks with the most faulty tunnels, returned in natural order.

    Args:
        states: The state of each tunnel, by (sending host, peer).
        row_by_host: Each host's row label: its own name or its rack.
    """
    faults = dict.fromkeys(row_by_host.values(), 0)
    for (host, peer), state in states.items():
        if state not in _WORKING_STATES:
            faults[row_by_host[host]] += 1
            faults[row_by_host[peer]] += 1
    worst_first = sorted(faults, key=lambda row: (-faults[row], natural(row)))
    return sorted(worst_first[:_MAX_MATRIX_ROWS], key=natural)


def _cells(states: Mapping[tuple[str, str], str], row_by_host: Mapping[str, str]) -> dict[tuple[str, str], Cell]:
    """Group the tunnels by (row, column) of the matrix, and summarise each group by its worst state.

    Args:
        states: The state of each tunnel, by (sending host, peer).
        row_by_host: Each host's row and column label, such as its own name or its rack.
    """
    cells = {}
    for ends, pairs in group_by(states, lambda pair: (row_by_host[pair[0]], row_by_host[pair[1]])).items():
        worst = min((states[pair] for pair in pairs), key=TUNNEL_STATES.index)
        senders = [host for host, peer in pairs if states[host, peer] == worst]
        cells[ends] = Cell(worst, min(senders), len(senders), len(pairs))
    return cells


def tree(cause: NumberedCause) -> list[Branch]:
    """Arrange a cause's symptom groups (one per check) as a tree, and return its top-level branches.

    Each group appears once, below the explaining check that is nearest to the root cause. Groups that no check in the tree explains go at
    the end of the top level.
    """
    top: list[Branch] = []
    unplaced = [Branch(place, group, []) for place, group in enumerate(cause["symptoms"], start=1)]
    queue = [({root["check"] for root in cause["findings"]}, top)]
    for checks, children in queue:  # breadth-first: the queue grows during the loop
        children.extend(branch for branch in unplaced if checks.intersection(branch.group["explained_by"]))
        unplaced = [branch for branch in unplaced if checks.isdisjoint(branch.group["explained_by"])]
        queue.extend(({branch.group["check"]}, branch.children) for branch in children)
    return top + unplaced


def _node_for_finding(finding: Finding, name: str, detail: str) -> Node:
    """Build a picture's box for a finding, replacing the `detail` caption if the check could not be evaluated."""
    if finding.status in ("unknown", "error"):
        detail = "not checked"
    return Node(name or "unknown", finding.subject.host, finding.status, detail)


def worst_first(nodes: Iterable[Node]) -> list[Node]:
    """Sort boxes by status, and then by name."""
    return sorted(nodes, key=lambda node: (STATUSES.index(node.status), natural(node.name)))


def _bgp_neighbours_by_gateway(
    sessions: Sequence[Finding], prefixes: Iterable[Finding], labels: Labels, causes: Sequence[NumberedCause]
) -> list[tuple[str, list[Node]]]:
    """Return (gateway, boxes for its BGP neighbours) for each gateway: first gateways without neighbours, then the worst.

    Args:
        sessions: The findings about each BGP session's state. Without any, the result is empty.
        prefixes: The findings about the prefixes received in each session.
        labels: Each host's labels, whose "role" identifies the gateways.
        causes: A session that is part of one is not drawn as healthy. It stays established until its hold time expires.
    """
    if not sessions:
        return []
    prefixes_of = {finding.subject: finding for finding in prefixes if finding.status not in ("unknown", "error")}
    neighbours: dict[str, list[Node]] = {host: [] for host in labels if "gateway" in labels[host].get("role", "")}
    cause_of = {subject_of(finding): cause["number"] for cause in reversed(causes) for finding in findings_of(cause)}
    for session in sessions:
        node = _bgp_neighbour(session, prefixes_of.get(session.subject, session))
        if node.status == "pass" and session.subject in cause_of:
            node = replace(node, status="warn", detail=sentence(t"{node.detail}, but see cause {cause_of[session.subject]}"))
        neighbours.setdefault(session.subject.host, []).append(node)

    def worst_first_key(host: str) -> tuple[int, str]:
        """Sort gateways without BGP neighbours first, and the rest by their worst neighbour's status and then by name."""
        worst = min((STATUSES.index(node.status) for node in neighbours[host]), default=-1)
        return worst, natural(host)

    return [(host, worst_first(neighbours[host])) for host in sorted(neighbours, key=worst_first_key) if host]


def _bgp_neighbour(session: Finding, prefixes: Finding) -> Node:
    """Build the box for a BGP neighbour from the findings about its session state and its received prefixes.

    The box has the session's status, unless the prefix check fails or warns. Without a result for the prefixes, pass `session` twice.
    """
    state = term(session.values.get("session.state", "")).replace("_", " ")
    prefix_count = prefixes.values.get("session.prefixes_received")
    detail = sentence(t"{state}, {prefix_count:prefix}", t"{state}")
    decisive = prefixes if prefixes.status in ("fail", "warn") else session
    return _node_for_finding(decisive, session.subject.name, detail)


def _zookeeper_node(finding: Finding) -> Node:
    """Build the box for a ZooKeeper server, showing its mode (such as leader), or else whether it is serving."""
    fallback = "not serving" if finding.status == "fail" else "up"
    return _node_for_finding(finding, finding.subject.host, finding.values.get("mode") or fallback)


def _cassandra_node(finding: Finding) -> Node:
    """Build the box for a Cassandra node, showing that it is up, or how many nodes see it as down."""
    name = finding.subject.host or finding.subject.name
    if finding.status == "pass":
        return _node_for_finding(finding, name, "up")
    text = sentence(t"seen as down by {finding.values.get('down_views')} of {finding.values.get('viewers')}", t"not normal")
    return _node_for_finding(finding, name, text)


def _clock_histogram(findings: Iterable[Finding]) -> dict[str, Any] | None:
    """Build the histogram of the hosts' clock skew, or return None if no clock was measured.

    Returns:
        "bins": (label, worst status, number of hosts) for each bar.
        "outliers": a box with the signed offset for each clock that fails or warns, largest skew first.
    """
    bins: dict[str, list[Status]] = {label: [] for label in _CLOCK_BINS}
    outliers = []
    for finding in findings:
        skew_s = finding.values.get("apart_s")
        if skew_s is None:
            bins.setdefault("not measured", []).append(finding.status)
            continue
        label = _CLOCK_BINS[bisect(_CLOCK_LIMITS_S, skew_s)]
        bins[label].append(finding.status)
        if skew_s and finding.status in ("fail", "warn"):
            offset = skew_s if finding.values.get("ahead") else -skew_s
            total = f"{offset:+,.2f}"
            node = _node_for_finding(finding, finding.subject.host, f"{total} s")
            outliers.append((-skew_s, node))
    if not any(bins[label] for label in _CLOCK_BINS):
        return None
    return {
        "bins": [(label, min(set(statuses), key=STATUSES.index, default="pass"), len(statuses)) for label, statuses in bins.items()],
        "outliers": [node for _sort_key, node in sorted(outliers)],
    }
