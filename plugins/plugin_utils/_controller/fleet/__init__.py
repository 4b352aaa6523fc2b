# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Facts that combine several hosts: tunnels, the ensemble, clocks and bindings.

``FleetFacts`` turns host facts into lists of subjects, and ``plan_whole`` plans the second round. Entries without data stay in the lists,
with null values and a reason, so that a silent host does not look healthy. Each fact is declared by its builder (builders.py), in the
folder of the role that it is about.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from importlib import import_module
from pathlib import Path
from typing import Annotated, Any

import msgspec

from ....module_utils._host.facts import HostFacts
from ..schema import Schema, schema_of_fields
from ..topology.model import Topology
from . import round_two_plan, watch
from .builders import BUILDERS, FleetFacts
from .entry import Provenance
from .hosts import Host
from .index import Fleet, index_hosts
from .overlay import tunnels

__all__ = ["FleetFacts", "Host", "build", "plan_slice", "plan_watch", "plan_whole", "schema", "watched"]


def _import_builders() -> None:
    """Import every module of this package, so that a new builder needs no entry anywhere else."""
    package = Path(__file__).parent
    for path in sorted(package.rglob("[a-z]*.py")):
        import_module(".".join([__name__, *path.relative_to(package).with_suffix("").parts]))


_import_builders()
_FACT_NAMES = sorted(name for name, builder in BUILDERS.items() if builder.is_fact)


def schema() -> Schema:
    """The JSON Schema of what build() returns."""
    types = {name: BUILDERS[name].declared_type for name in _FACT_NAMES}
    types["about"] = Annotated[dict[str, Provenance], "Where each list came from."]
    return schema_of_fields(types, required=types)


def build(hosts: Iterable[HostFacts], topology: Topology) -> dict[str, Any]:
    """All facts of the fleet, as plain data."""
    facts = FleetFacts(map(Host, hosts), topology)
    return {name: msgspec.to_builtins(facts[name]) for name in (*_FACT_NAMES, "about")}


def plan_whole(hosts: Iterable[Host], topology: Topology, was_sliced: bool = False) -> dict[str, dict[str, Any]]:
    """The parameters of the second round by host (RoundTwo). An unknown parameter is left out, and with it the commands that need it.

    was_sliced  ping the peers that the slices pinged: in another sample, a failing pair could be missing
    """
    return _plan_round_two(index_hosts(hosts, topology), sliced=was_sliced and bool(topology.zone_members.known))


def plan_watch(hosts: Sequence[Host], topology: Topology) -> dict[str, dict[str, list[str]]]:
    """The parameters of a watch by host, apart from its duration."""
    return watch.parameters(hosts, FleetFacts(hosts, topology))


def watched(hosts: Iterable[Host], topology: Topology) -> list[dict[str, Any]]:
    """The list "watched" alone, as plain data; empty without a watch."""
    entries, _source = watch.build_watched(index_hosts(hosts, topology))
    return [msgspec.to_builtins(entry) for entry in entries or ()]


def plan_slice(hosts: Iterable[Host], topology: Topology) -> dict[str, dict[str, Any]]:
    """The parameters of the second round by host, when these hosts may be one slice (batch) of a fleet collected in several runs."""
    fleet = index_hosts(hosts, topology)
    registered = fleet.topology.hosts.values()
    sliced = any(agent.alive and agent.id not in fleet.by_id for agent in registered)
    return _plan_round_two(fleet, sliced)


def _plan_round_two(fleet: Fleet, sliced: bool) -> dict[str, dict[str, Any]]:
    round_two = round_two_plan.parameters_by_host(fleet, tunnels.index_endpoints(tunnels.endpoints_of(fleet)), sliced)
    return {name: dict(parameters) for name, parameters in round_two.items()}
