# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Choose and draw the networks of the affected OpenStack projects for the HTML report."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterator, Mapping, Sequence

from msgspec import Struct

from ..diagnosis.impact import affected_ports
from ..record.diagnosis import NumberedCause
from ..topology.explain import names
from ..topology.model import Topology
from ..topology.relations import shared_filters
from .project_drawing import Drawing, Drawings

# These limits keep the report small. affected.csv lists all affected ports.
_MAX_PROJECTS = 20
_MAX_PORTS = 4000  # of all drawn projects together


class AffectedProjects(Struct, frozen=True):
    """The network drawings of the affected projects.

    Attributes:
        drawings: One for each project that is shown, starting with the project that has the most affected ports.
        undrawn: The number of affected projects that were left out to keep the report small.
        excerpts: For the causes that are in the virtual topology, by number: the part of a project that shows the fault.
    """

    drawings: Sequence[Drawing]
    undrawn: int
    excerpts: Mapping[int, Drawing]


def affected_projects(topology: Topology, causes: Sequence[NumberedCause]) -> AffectedProjects:
    """Draw the projects with the most ports affected by these causes, marking the faulty and the affected objects."""
    projects = _most_affected_first(topology, causes)
    drawn = _projects_within_limits(topology, projects)
    drawings = list(map(_marked_drawings(topology, causes).draw_project, drawn))
    virtual = [cause for cause in causes if not any(finding["subject"]["host"] for finding in cause["findings"])]
    excerpts = {cause["number"]: excerpt for cause in virtual[:_MAX_PROJECTS] if (excerpt := _excerpt(topology, cause))}
    return AffectedProjects(drawings, len(projects) - len(drawn), excerpts)


def _most_affected_first(topology: Topology, causes: Sequence[NumberedCause]) -> list[str]:
    """Return the IDs of the affected projects, ordered by their number of affected ports."""
    ports = {port for cause in causes for port in affected_ports(cause) if port in topology.ports}
    counts = Counter(topology.ports[port].project or "" for port in ports)
    return sorted(counts, key=lambda project: (-counts[project], project))


def _excerpt(topology: Topology, cause: NumberedCause) -> Drawing | None:
    """Draw a cause's faulty objects and a few VMs of its most affected project, or return None if it is not about a virtual object."""
    projects = _most_affected_first(topology, [cause])
    at_fault = list(filter(None, _objects_at_fault(topology, cause)))
    if not projects or not at_fault:
        return None
    return _marked_drawings(topology, [cause]).draw_project(projects[0]).excerpt([*at_fault, *affected_ports(cause)])


def _projects_within_limits(topology: Topology, projects: Sequence[str]) -> list[str]:
    """Return the first _MAX_PROJECTS project IDs, skipping any project that would take the total of ports above _MAX_PORTS."""
    sizes = Counter(port.project or "" for port in topology.ports.values())
    ports_left = _MAX_PORTS
    fitting = []
    for project in projects:
        if sizes[project] <= ports_left:
            ports_left -= sizes[project]
            fitting.append(project)
    return fitting[:_MAX_PROJECTS]


def _marked_drawings(topology: Topology, causes: Sequence[NumberedCause]) -> Drawings:
    """Return a builder of drawings in which the faulty objects and affected ports refer to these causes by number."""
    faults, effects = defaultdict(list), defaultdict(list)
    for cause in causes:
        at_fault = set(_objects_at_fault(topology, cause))
        for uuid in at_fault:
            faults[uuid].append(f"possible cause {cause['number']:,}" if cause["certainty"] == "possible" else f"cause {cause['number']:,}")
        for uuid in set(affected_ports(cause)) - at_fault:
            effects[uuid].append(f"affected by cause {cause['number']:,}")
    return Drawings(
        topology,
        broken={uuid: names.listing(labels) for uuid, labels in faults.items()},
        affected={uuid: names.listing(labels) for uuid, labels in effects.items()},
    )


def _objects_at_fault(topology: Topology, cause: NumberedCause) -> Iterator[str]:
    """Yield the keys, such as UUIDs, of the objects that a cause's findings are about.

    Floating IPs, routes and rules have no box of their own, so the ports and devices that use them are yielded as well.
    """
    subjects = [finding["subject"] for finding in cause["findings"]]
    yield from (subject["key"] for subject in subjects)
    objects = {subject["key"] for subject in subjects if subject["kind"] == "object"}
    if not objects:
        return
    for floating in topology.neutron.floating_ips.values():
        if floating.id in objects and floating.port_id:
            yield floating.port_id
    for router in topology.routers.values():
        if any(route.id in objects for route in router.routes.known):
            yield router.id
    for device in (*topology.routers, *topology.bridges):
        if any(rule.id in objects for rule in topology.rules_reached(shared_filters(topology, device))):
            yield device
