# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Fleet facts: facts that combine several hosts, such as tunnels, the ZooKeeper ensemble, clocks and port bindings.

Start with FleetFacts in builders.py, which turns host facts into the lists that checks evaluate. Each fact is declared by its builder, in
the folder named after its role. Builders read hosts through Host (hosts.py) and Fleet (index.py). Entries without data stay in the lists,
with null values and a reason, so that an unresponsive host does not look healthy.

plan_whole() plans the second collection round, in which hosts probe each other.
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
from .overlay import dhcp, tunnels

__all__ = ["FleetFacts", "Host", "build", "plan_slice", "plan_watch", "plan_whole", "schema", "watched"]


def _import_builders() -> None:
    """Import every module of this package, so that all builders register themselves without being listed anywhere."""
    package = Path(__file__).parent
    for path in sorted(package.rglob("[a-z]*.py")):
        import_module(".".join([__name__, *path.relative_to(package).with_suffix("").parts]))


_import_builders()
_FACT_NAMES = sorted(name for name, builder in BUILDERS.items() if builder.is_fact)


def schema() -> Schema:
    """Return the JSON Schema of the result of build()."""
    types = {name: BUILDERS[name].declared_type for name in _FACT_NAMES}
    types["about"] = Annotated[dict[str, Provenance], "Where each list came from."]
    return schema_of_fields(types, required=types)


def build(hosts: Iterable[HostFacts], topology: Topology) -> dict[str, Any]:
    """Build all fleet facts as plain data, by name, with their sources under "about"."""
    facts = FleetFacts(map(Host, hosts), topology)
    return {name: msgspec.to_builtins(facts[name]) for name in (*_FACT_NAMES, "about")}


def plan_whole(hosts: Iterable[Host], topology: Topology, was_sliced: bool = False) -> dict[str, dict[str, Any]]:
    """Plan the second collection round, in which hosts probe each other, for the whole fleet.

    Args:
        was_sliced: Whether the fleet was collected in slices (batches). If so, hosts ping the same peers as they did then, because a
            different sample could miss a failing pair.

    Returns:
        The parameters (RoundTwo) by host name. An unknown parameter is omitted, which skips the commands that need it.
    """
    return _plan_round_two(index_hosts(hosts, topology), sliced=was_sliced and bool(topology.zone_members.known))


def plan_watch(hosts: Sequence[Host], topology: Topology) -> dict[str, dict[str, list[str]]]:
    """Return each host's command parameters for a watch (monitoring over several minutes), except for the duration."""
    return watch.parameters(hosts, FleetFacts(hosts, topology))


def watched(hosts: Iterable[Host], topology: Topology) -> list[dict[str, Any]]:
    """Build only the fleet fact "watched", as plain data; the list is empty if the run did not watch the hosts over time."""
    entries, _source = watch.build_watched(index_hosts(hosts, topology))
    return [msgspec.to_builtins(entry) for entry in entries or ()]


def plan_slice(hosts: Iterable[Host], topology: Topology) -> dict[str, dict[str, Any]]:
    """Plan the second collection round for hosts that may be one slice (batch) of a fleet collected in several runs.

    The hosts count as a slice if NSDB has a live agent that is not among them.

    Returns:
        The parameters (RoundTwo) by host name.
    """
    fleet = index_hosts(hosts, topology)
    registered = fleet.topology.hosts.values()
    sliced = any(agent.alive and agent.id not in fleet.by_id for agent in registered)
    return _plan_round_two(fleet, sliced)


def _plan_round_two(fleet: Fleet, sliced: bool) -> dict[str, dict[str, Any]]:
    """Return the second round's parameters by host name; `sliced` means that the fleet is collected in batches."""
    endpoints = tunnels.endpoints_of(fleet)
    announced_mtus, _source = dhcp.build_announced_mtus(fleet, endpoints)
    largest_packet = dhcp.largest_tunnel_packet(announced_mtus)
    round_two = round_two_plan.parameters_by_host(fleet, tunnels.index_endpoints(endpoints), largest_packet, sliced)
    return {name: dict(parameters) for name, parameters in round_two.items()}
