# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Host facts that keep their evidence, so that a test can build the topology and the fleet facts from any set of hosts."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from ansible_collections.midonet.diagnostics.plugins.module_utils._host import facts
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller import fleet
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.expectations.file import Expectation
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.expectations.verifier import verify
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.inventory.nova_vms import NovaState
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology import loading
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import Topology


class CollectedHost(dict[str, Any]):
    """The facts of a host, from the arguments of facts.build()."""

    def __init__(self, outputs: Mapping[Any, Any], host: Mapping[str, Any]) -> None:
        super().__init__(facts.build(outputs, host))
        self.collected = dict(outputs), host


def topology_of(hosts: Iterable[Any]) -> Topology:
    """Load the topology from the evidence of these hosts. Hand-written facts have none."""
    return loading.load(host.collected for host in hosts if isinstance(host, CollectedHost))


def fleet_facts(hosts: Iterable[Any]) -> dict[str, Any]:
    """Build all fleet facts from these hosts' facts, as plain data."""
    hosts = list(hosts)
    return fleet.build(hosts, topology_of(hosts))


def fleet_views(hosts: Iterable[Any], status_in_nova: str = "", expectations: Sequence[Expectation] = ()) -> fleet.FleetFacts:
    """Return the fleet facts in the form that checks read, optionally with one status in Nova for all VMs, and with expectations."""
    hosts = list(hosts)
    topology = topology_of(hosts)
    if status_in_nova:
        topology.directory.states = {port.server: NovaState(status_in_nova) for port in topology.ports.values() if port.server}
    return fleet.FleetFacts(
        map(fleet.Host, hosts), topology, expectation_verifier=lambda: verify(topology, expectations) if expectations else []
    )
