# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Arrange the diagram that shows where a cause is, which templates/cause_diagram.html.j2 draws.

The subjects of the cause's findings decide everything. A finding about a path becomes a link, and any other a part of its host's box.
Hosts with the same fault share a box, so a diagram does not grow with the fleet. Every link stands for findings: none is assumed.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from typing import Any, Literal

from msgspec import Struct
from msgspec.structs import replace

from ..causes.labels import LOCATION_LABELS, Labels, hosts_by_label
from ..diagnosis.check_details import CheckDetails
from ..diagnosis.entries import subject_of, symptoms_of
from ..diagnosis.impact import is_on_shared_path
from ..grouping import group_by
from ..model import EXPECTATIONS_CHECK, Subject
from ..record.diagnosis import Diagnosis, NumberedCause
from ..texts import count, sentence
from ..texts.plain import hosts, natural, with_short_ids
from .fabric_drawing import FabricDrawing, draw_fabric
from .pictures import Node, worst_first

State = Literal["fault", "effect", "neutral"]  # neutral makes no claim about health
Direction = Literal["outward", "inward", "mixed"]
Icon = Literal["host", "router", "cloud", "project", "network"]

# Kinds of subject. A "peer" is a BGP peer.
_PATH_KINDS = ("pair", "connection", "neighbour", "peer")
_KINDS_WITH_INTERNAL_NAMES = ("program", "server")  # such as the ID of a log message
# The most sites in a diagram, links of a site, parts in a box, and projects.
_MAX_ITEMS = 3
_ROLE_NAMES = {"zookeeper": "ZooKeeper", "cassandra": "Cassandra", "api": "API"}
# The icon and the caption for each kind of place on a simulated path.
_PLACES: dict[str, tuple[Icon, str]] = {
    "vm": ("project", "VM"),
    "outside": ("cloud", "beyond the uplinks"),
    "address": ("cloud", "address"),
    "network": ("network", "network"),
    "router": ("router", "router"),
    "load balancer": ("router", "load balancer"),
}


class Part(Struct, frozen=True):
    """A line in a box: an object such as an interface, if the finding names one, and what is wrong."""

    name: str
    text: str
    state: State


class Box(Struct, frozen=True):
    """One or more hosts or addresses, a project, or the cloud as a whole.

    Attributes:
        members: The hosts or addresses that it stands for.
        omitted: The number of parts that there is no room for.
    """

    icon: Icon
    name: str
    caption: str
    state: State
    members: Collection[str] = ()
    parts: Sequence[Part] = ()
    omitted: int = 0


class Link(Struct, frozen=True):
    """The paths between a site and the box at their far end."""

    text: str
    caption: str
    state: State
    direction: Direction
    end: Box


class Site(Struct, frozen=True):
    """A place of the fault, with its links and the number of links that there is no room for."""

    box: Box
    links: Sequence[Link]
    omitted: int


class Diagram(Struct, frozen=True):
    """Where a cause is, and whom it affects.

    Attributes:
        others: The remaining hosts: a box for those with symptoms, and one for those without.
        clusters: The servers or gateways that back up the faulty ones, by role.
        projects: The projects with the most affected VMs.
        fabric: The racks and spines, if the fault is among them. They stand in for the sites.
        path: The places on the way of a connection that breaks an expectation. They do so too.
    """

    sites: Sequence[Site]
    others: Sequence[Box]
    clusters: Mapping[str, Sequence[Node]]
    projects: Sequence[Box]
    fabric: FabricDrawing | None = None
    path: Sequence[Box] = ()


class _Failure(Struct, frozen=True):
    """A finding of a cause, reduced to what is drawn."""

    subject: Subject
    role: str
    text: str
    state: State

    @property
    def target(self) -> str:
        """The host or address at the far end, or "" if the finding is not about a path."""
        subject = self.subject
        target = subject.peer or subject.name
        is_path = subject.kind in _PATH_KINDS and subject.host not in ("", target)
        return target if is_path else ""

    @property
    def ends(self) -> frozenset[str]:
        return frozenset({self.subject.host, self.target or self.subject.host})

    def far_end(self, site: Collection[str]) -> str:
        return self.target if self.subject.host in site else self.subject.host


class DiagramBuilder:
    """A builder for the diagram of one cause."""

    def __init__(self, diagnosis: Diagnosis, cause: NumberedCause, labels: Labels, pictures: Mapping[str, Any]) -> None:
        """Collect the cause's findings. `pictures` is the result of pictures.draw(), which has the states of servers and sessions."""
        self._cause = cause
        self._labels = labels
        self._pictures = pictures
        self._details = CheckDetails.of(diagnosis)
        self._failures = list(_failures_of(cause, self._details))
        self._roots = [failure for failure in self._failures if failure.state == "fault"]
        self._roles = {failure.role for failure in self._failures}
        self._incomplete = {entry["host"] for entry in diagnosis["coverage"]["hosts"]["incomplete"]}
        self._incomplete.update(*(gap["hosts"] for gap in diagnosis["verdict"]["not_checked"]))
        self._vm_by_port = {vm["port"]: vm["name"] for vm in cause["impact"]["vms"]}

    def build(self) -> Diagram:
        """Arrange the diagram."""
        first = self._cause["findings"][0]
        if self._details[first["check"]].picture == "fabric":
            values = first["values"]
            fabric = draw_fabric(values["part"], values["place"], values["racks"], values["spines"])
            return Diagram([], [], {}, list(_project_boxes(self._cause)), fabric)
        if first["check"] == EXPECTATIONS_CHECK:
            return Diagram([], [], {}, list(_project_boxes(self._cause)), path=list(_path_boxes(first["values"])))
        locations = self._locate()
        located = set().union(*locations)
        # A symptom between two faulty hosts would draw one of them twice.
        paths = [path for path in self._failures if path.target and (path.state == "fault" or not path.ends <= located)]
        sites = []
        for members in locations:
            sites.append(self._site(members, [path for path in paths if path.ends & members]))
            paths = [path for path in paths if not path.ends & members]
        clusters = self._clusters(located)
        return Diagram(sites, list(self._other_hosts(sites, clusters)), clusters, list(_project_boxes(self._cause)))

    # Where the fault is

    def _locate(self) -> list[set[str]]:
        """Return the members of each site. The site of findings without a host has the one member ""."""
        by_host = group_by((root for root in self._roots if not root.target), lambda root: root.subject.host)
        faulty = sorted(filter(None, by_host), key=natural)
        alike = group_by(faulty, lambda host: frozenset((root.text, root.subject.name) for root in by_host[host]))
        sites = list(map(set, alike.values())) if len(alike) <= _MAX_ITEMS else [set(faulty)]
        if "" in by_host:
            sites.append({""})
        paths = [root for root in self._roots if root.target and root.ends.isdisjoint(faulty)]
        return [*sites, *self._near_ends(paths)] if paths else sites

    def _near_ends(self, paths: Sequence[_Failure]) -> list[set[str]]:
        """Choose the sites from which to draw failed paths: an end or a location that all of them share, or else their senders."""
        first = paths[0]
        ends = {end for failure in self._failures for end in failure.ends}
        candidates = [(end, {end}) for end in (first.subject.host, first.target)]
        for label in LOCATION_LABELS:
            candidates += sorted(hosts_by_label(ends, label, self._labels).items())
        shared = {name: side for name, side in candidates if name and all(len(path.ends & side) == 1 for path in paths)}
        # Both sides of a boundary qualify, so prefer the one that the cause names first.
        for name in (*self._cause["group"].split(), *shared):
            if name in shared:
                return [shared[name]]
        return _sender_sites(paths)

    def _site(self, members: set[str], paths: Sequence[_Failure]) -> Site:
        """Build a site with its links. An end of a failed path is not at fault itself, unless the cause singles it out."""
        box = self._box(members)
        if members == {self._cause["group"]}:
            box = replace(box, state="fault")
        links = list(self._failed_links(members, paths))
        links += self._bgp_sessions(members, drawn={path.target for path in paths})
        return Site(box, links[:_MAX_ITEMS], len(links[_MAX_ITEMS:]))

    # Links

    def _failed_links(self, site: set[str], paths: Sequence[_Failure]) -> Iterator[Link]:
        """Yield a link for each kind of failure, the fault first. Each far end is drawn once, with its first failure."""
        drawn: set[str] = set()
        for (state, text), alike in group_by(paths, lambda path: (path.state, path.text)).items():
            remaining = [path for path in alike if path.far_end(site) not in drawn]
            if not remaining:
                continue
            ends = {path.far_end(site) for path in remaining}
            drawn |= ends
            # A link between two groups must not suggest that all of their pairs have failed.
            pairs = len({path.ends for path in remaining})
            caption = count(pairs, "path") if len(site) * len(ends) > 1 else ""
            yield Link(text, caption, state, _direction(site, remaining), self._box(ends))

    def _bgp_sessions(self, site: set[str], drawn: Collection[str]) -> Iterator[Link]:
        """Yield the other BGP sessions of a single gateway, if the cause involves BGP.

        They are neutral even if established, because a session outlives its uplink until the hold time expires.
        """
        if "bgp" not in self._roles:
            return
        peers = [peer for host, peers in self._pictures["bgp"] if site == {host} for peer in peers]
        for peer in peers:
            if peer.name not in drawn:
                end = Box("router", peer.name, "BGP peer", "neutral")
                yield Link("BGP session", peer.detail, "neutral", "mixed", end)

    # Boxes

    def _box(self, members: set[str], with_paths: bool = False) -> Box:
        """Build the box for some hosts or addresses. With `with_paths`, their failed paths are parts too, since no link shows them."""
        failures = [failure for failure in self._failures if failure.subject.host in members and (with_paths or not failure.target)]
        parts = list(self._parts(failures, len(members)))
        icon, name, caption = self._heading(members)
        state = parts[0].state if parts else "neutral"
        return Box(icon, name, caption, state, members, parts[:_MAX_ITEMS], len(parts[_MAX_ITEMS:]))

    def _heading(self, members: set[str]) -> tuple[Icon, str, str]:
        """Return a box's icon, name and caption."""
        if members == {""}:
            is_virtual = all(root.role == "topology" for root in self._roots)
            return "cloud", ("Virtual topology" if is_virtual else "The cloud as a whole"), ""
        names = hosts(members, _MAX_ITEMS)
        if members <= {failure.target for failure in self._failures if failure.subject.kind == "peer"}:
            return "router", names, "BGP peer"
        if not members <= self._labels.keys():
            return "cloud", names, ""
        rack = self._shared_label(members, "rack")
        if len(members) > 1:
            return "host", sentence(t"{len(members):host} in {rack}", t"{len(members):host}"), names
        roles = [_ROLE_NAMES.get(role, role) for role in self._shared_label(members, "role").split("+")]
        return "host", names, ", ".join(filter(None, [*roles, rack]))

    def _shared_label(self, members: set[str], label: str) -> str:
        """Return the value that all of these hosts have for a label, or ""."""
        value, *other_values = hosts_by_label(members, label, self._labels)
        return "" if other_values else value

    def _parts(self, failures: Iterable[_Failure], host_count: int) -> Iterator[Part]:
        """Yield a part for each kind of failure in a box of `host_count` hosts, without the symptoms of objects that are already shown."""
        shown: set[tuple[str, str]] = set()
        for (state, text), alike in group_by(failures, lambda failure: (failure.state, failure.text)).items():
            objects = {(failure.subject.host, self._object_name(failure)) for failure in alike}
            names = sorted({name for _host, name in objects if name}, key=natural)
            if state == "effect" and names and objects <= shown:
                continue
            shown |= objects
            failing = len({host for host, _name in objects})
            name = sentence(t"{names[0]} and {len(names) - 1} more", t"{names[0]}") if names else ""
            yield Part(name, text if failing == host_count else sentence(t"{text} ({failing:host})"), state)

    def _object_name(self, failure: _Failure) -> str:
        """Name the object that has failed, or return "" if it is the host itself. A VM's port is named after the VM."""
        subject = failure.subject
        if failure.target or subject.kind in _KINDS_WITH_INTERNAL_NAMES:
            return ""
        return with_short_ids(self._vm_by_port.get(subject.key, subject.name))

    # The surroundings

    def _clusters(self, located: set[str]) -> dict[str, list[Node]]:
        """Return the members of each redundant service that has failed at a site, by role."""
        roles = {failure.role for failure in self._failures if failure.subject.host in located}
        clusters = {}
        for role in sorted(roles & {"zookeeper", "cassandra"}):
            servers = self._servers(role)
            is_involved = "" in located or any(server.host in located for server in servers)
            if is_involved and len(servers) > 1:
                clusters[role] = servers
        sessions = [peer for host, peers in self._pictures["bgp"] if host not in located for peer in peers]
        if "bgp" in roles and sessions and "" not in located:
            clusters["bgp"] = [replace(peer, name=f"{peer.host} to {peer.name}") for peer in worst_first(sessions)]
        return clusters

    def _servers(self, role: str) -> list[Node]:
        """Return a node for each server of a role, the faulty ones first. These have failed even if they still serve."""
        servers = list(self._pictures[role])
        members = {host for host, labels in self._labels.items() if role in labels.get("role", "").split("+")}
        unchecked = members - {server.host for server in servers}
        servers += [Node(host, host, "unknown", "not checked") for host in sorted(unchecked)]
        at_fault = {root.subject.host for root in self._roots if root.role == role} - {""}
        faulty = [replace(server, status="fail", detail="at fault") for server in servers if server.host in at_fault]
        return faulty + worst_first(server for server in servers if server.host not in at_fault)

    def _other_hosts(self, sites: Sequence[Site], clusters: Mapping[str, Sequence[Node]]) -> Iterator[Box]:
        """Yield a box for the hosts with symptoms that are not drawn yet, and one for the rest of the fleet."""
        boxes = [site.box for site in sites] + [link.end for site in sites for link in site.links]
        drawn = {member for box in boxes for member in box.members}
        with_symptoms = {failure.subject.host for failure in self._failures} - drawn - {""}
        if with_symptoms:
            yield self._box(with_symptoms, with_paths=True)
        in_clusters = {node.host for nodes in clusters.values() for node in nodes}
        rest = self._labels.keys() - drawn - with_symptoms - in_clusters
        if 0 < len(rest) < len(self._labels):
            caption = sentence(t"{len(rest & self._incomplete)} not fully checked", t"{hosts(rest, 2)}")
            yield Box("host", count(len(rest), "other host"), caption, "neutral", rest)


def _failures_of(cause: NumberedCause, details: CheckDetails) -> Iterator[_Failure]:
    """Yield a cause's own findings, followed by its symptoms. If the fault is on a shared path, a host's own failure is only an effect."""
    has_only_victims = is_on_shared_path(cause)
    for position, finding in enumerate((*cause["findings"], *symptoms_of(cause))):
        check = finding["check"]
        is_victim = has_only_victims and not finding["subject"]["peer"]
        state: State = "fault" if position < len(cause["findings"]) and not is_victim else "effect"
        caption = details[check].caption if finding["status"] == "fail" else ""  # it would overstate a warning
        yield _Failure(subject_of(finding), check.partition(".")[0], caption or details.label(check), state)


def _path_boxes(values: Mapping[str, Any]) -> Iterator[Box]:
    """Yield a box for each place on the path of an expectation's example, with the deciding object in one of them."""
    effect = "stops the connection" if values["expect"] == "reaches" else "lets the connection through"
    for position, (name, kind) in enumerate(zip(values["places"], values["place_kinds"], strict=True)):
        icon, caption = _PLACES[kind]
        parts = [Part(with_short_ids(values["decider"]), effect, "fault")] if position == values["decided_at"] else []
        yield Box(icon, with_short_ids(name), caption, "fault" if parts else "neutral", parts=parts)


def _sender_sites(paths: Sequence[_Failure]) -> list[set[str]]:
    """Return a site for each sender, or one for all if they are many or send to each other."""
    senders = sorted({path.subject.host for path in paths}, key=natural)
    are_separate = len(senders) <= _MAX_ITEMS and not any(path.target in senders for path in paths)
    return [{sender} for sender in senders] if are_separate else [set(senders)]


def _direction(site: Collection[str], paths: Iterable[_Failure]) -> Direction:
    """Return whether all of these paths leave the site, all lead to it, or neither. A BGP session has no direction."""
    leaving = {path.subject.host in site for path in paths if path.subject.kind != "peer"}
    if len(leaving) != 1:
        return "mixed"
    return "outward" if leaving.pop() else "inward"


def _project_boxes(cause: NumberedCause) -> Iterator[Box]:
    """Yield a box for each of the most affected projects, and one for all other affected VMs."""
    impact = cause["impact"]
    vms_by_project = group_by(impact["vms"], lambda vm: vm["project"])
    projects = impact["projects"]
    shown = projects if len(projects) <= _MAX_ITEMS else projects[: _MAX_ITEMS - 1]
    for project in shown:
        vms = {vm["vm_id"] or vm["port"]: vm["vm_name"] or vm["name"] for vm in vms_by_project.get(project["id"], ())}
        names = sorted(vms.values(), key=natural)[: _MAX_ITEMS + 1]
        name_list = ", ".join(names)
        listed = sentence(t"{name_list} and {project['vm_count'] - len(names)} more", t"{name_list}")
        name = project["name"] or with_short_ids(project["id"])
        title = f"project {name}"
        yield Box("project", title, listed or count(project["vm_count"], "VM"), "effect")
    other_vms = impact["vm_count"] - sum(project["vm_count"] for project in shown)
    if other_vms > 0:
        yield Box("project", sentence(t"{len(projects) - len(shown):more project}", t"no known project"), count(other_vms, "VM"), "effect")
