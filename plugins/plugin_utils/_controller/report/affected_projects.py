# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Choose and draw the networks of the affected OpenStack projects for the HTML report."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterator, Sequence

from msgspec import Struct

from ..diagnosis.impact import affected_ports
from ..diagnosis.types import NumberedCause
from ..texts import t
from ..topology.explain import names
from ..topology.model import Topology
from ..topology.relations import shared_filters
from .project_drawing import Broken, Drawing, Drawings

# These limits keep the report small. affected.csv lists all affected ports.
_MAX_PROJECTS = 20
_MAX_PORTS = 4000  # of all drawn projects together


class AffectedProjects(Struct, frozen=True):
    """The network drawings of the affected projects.

    Attributes:
        drawings: One for each project that is shown, starting with the project that has the most affected ports.
        undrawn: The number of affected projects that were left out to keep the report small.
    """

    drawings: Sequence[Drawing]
    undrawn: int


def affected_projects(topology: Topology, causes: Sequence[NumberedCause]) -> AffectedProjects:
    """Draw the projects with the most ports affected by these causes, marking the faulty and the affected objects."""
    ports = {port for cause in causes for port in affected_ports(cause) if port in topology.ports}
    affected_counts = Counter(topology.ports[port].project or "" for port in ports)
    drawn = _projects_within_limits(topology, sorted(affected_counts, key=lambda project: (-affected_counts[project], project)))
    drawings = Drawings(topology, _cause_labels_by_uuid(topology, causes))
    return AffectedProjects(list(map(drawings.draw_project, drawn)), len(affected_counts) - len(drawn))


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


def _cause_labels_by_uuid(topology: Topology, causes: Sequence[NumberedCause]) -> Broken:
    """Return a label for each faulty object and affected port, by UUID, that refers to the relevant causes by number."""
    texts = defaultdict(list)
    for cause in causes:
        at_fault = set(_objects_at_fault(topology, cause))
        for uuid in at_fault.union(affected_ports(cause)):
            texts[uuid].append(t("drawing.cause" if uuid in at_fault else "drawing.affected", n=cause["number"]))
    return {uuid: names.listing(labels) for uuid, labels in texts.items()}


def _objects_at_fault(topology: Topology, cause: NumberedCause) -> Iterator[str]:
    """Yield the keys, such as UUIDs, of the objects that a cause's findings are about.

    Routes and rules do not appear in drawings, so the routers that use them are yielded as well.
    """
    subjects = [finding["subject"] for finding in cause["findings"]]
    yield from (subject["key"] for subject in subjects)
    objects = {subject["key"] for subject in subjects if subject["kind"] == "object"}
    if not objects:
        return
    for router in topology.routers.values():
        routes = [route.id for route in router.routes.known]
        rules = [rule.id for rule in topology.rules_reached(shared_filters(topology, router.id))]
        if objects.intersection([*routes, *rules]):
            yield router.id
