# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The report's drawings of the projects that its causes hurt."""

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

# These limits keep the report small. affected.csv has everybody.
_MAX_PROJECTS = 20
_MAX_PORTS = 4000  # of all drawn projects together


class AffectedProjects(Struct, frozen=True):
    """drawings: of those with the most ports hurt. undrawn: the number of the others."""

    drawings: Sequence[Drawing]
    undrawn: int


def affected_projects(topology: Topology, causes: Sequence[NumberedCause]) -> AffectedProjects:
    ports = {port for cause in causes for port in affected_ports(cause) if port in topology.ports}
    counts = Counter(topology.ports[port].project or "" for port in ports)
    drawn = _fitting(topology, sorted(counts, key=lambda project: (-counts[project], project)))
    cloud = Drawings(topology, _marks(topology, causes))
    return AffectedProjects(list(map(cloud.of, drawn)), len(counts) - len(drawn))


def _fitting(topology: Topology, projects: Sequence[str]) -> list[str]:
    """The projects to draw, in the given order. One that would take the total above _MAX_PORTS is skipped."""
    sizes = Counter(port.project or "" for port in topology.ports.values())
    ports_left = _MAX_PORTS
    fitting = []
    for project in projects:
        if sizes[project] <= ports_left:
            ports_left -= sizes[project]
            fitting.append(project)
    return fitting[:_MAX_PROJECTS]


def _marks(topology: Topology, causes: Sequence[NumberedCause]) -> Broken:
    texts = defaultdict(list)
    for cause in causes:
        at_fault = set(_at_fault(topology, cause))
        for uuid in at_fault.union(affected_ports(cause)):
            texts[uuid].append(t("drawing.cause" if uuid in at_fault else "drawing.affected", n=cause["number"]))
    return {uuid: names.listing(own) for uuid, own in texts.items()}


def _at_fault(topology: Topology, cause: NumberedCause) -> Iterator[str]:
    """The objects that a cause names. Routes and rules are not drawn, so their router stands for them."""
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
