# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Tell from ZooKeeper's log which findings about the topology a change in progress could have produced."""

from __future__ import annotations

from msgspec import Struct, field

from ...model import Finding
from ...topology.model import Topology
from ...topology.model.history import Transaction, Write
from ...topology.sources.nsdb import NEUTRON_CLASSES
from ...topology.sources.undo_log import TABLE_ROW_KINDS

# Neutron makes some changes in several transactions, so a snapshot soon after one may show half of the change.
QUIET_PERIOD_S = 30
_LEARNED_KINDS = (*TABLE_ROW_KINDS, "RouterArpEntry")


class RecentWrites(Struct):
    """What was written in the QUIET_PERIOD_S seconds before an atomic snapshot.

    Attributes:
        objects: The UUIDs of the written objects.
        tables: The UUIDs of the bridges and routers whose MAC or ARP tables, or learned routes, were written.
        projects: The projects on whose behalf Neutron or a binding wrote.
        concerns_everyone: Something was written through MidoNet's API, or by a project that owns an edge router or an external network.
    """

    topology: Topology
    objects: set[str] = field(default_factory=set)
    tables: set[str] = field(default_factory=set)
    projects: set[str | None] = field(default_factory=set)
    concerns_everyone: bool = False

    @classmethod
    def before(cls, topology: Topology) -> RecentWrites | None:
        """Read the recent writes from a snapshot's log, or return None if no log of 5.x covers the whole period."""
        history = topology.history
        if history is None or topology.overlaps_writes or topology.origin.is_legacy_nsdb:
            return None
        since_ms = history.until_ms - 1000 * QUIET_PERIOD_S
        if history.since_ms > since_ms:
            return None
        writes = cls(topology)
        for transaction in history.transactions:
            if transaction.time_ms >= since_ms:
                writes._add(transaction)
        writes.concerns_everyone |= not writes.projects.isdisjoint(_providers(topology))
        return writes

    def _add(self, transaction: Transaction) -> None:
        self.tables.update(str(write.node["at"][0]) for write in transaction.writes if write.kind in _LEARNED_KINDS)
        writes = list(filter(_is_of_object, transaction.writes))
        if not writes:
            return
        uuids = {str(write.node["at"][0]) for write in writes}
        self.objects |= uuids
        if copies := [write.node for write in writes if write.kind.startswith(NEUTRON_CLASSES)]:
            self.projects.update(str(copy["tenant_id"]) for copy in copies if copy.get("tenant_id"))
        elif {write.kind for write in writes} == {"Host", "Port"}:  # a binding; the log names no writer if it is the same as before
            self.projects.update(self.topology.ports[uuid].project for uuid in uuids if uuid in self.topology.ports)
        else:
            self.concerns_everyone = True

    def changed_table_of(self, finding: Finding) -> bool:
        """Return whether a table was written in the device that a finding is about, or in the network of a port that it is about."""
        named = finding.subject.key.split()  # the key of a router's ARP entry is the router and the address
        networks = (self.topology.ports[uuid].device_id for uuid in named if uuid in self.topology.ports)
        return not self.tables.isdisjoint((*named, *networks))

    def may_affect(self, finding: Finding) -> bool:
        """Return whether the writes touched an object that a finding names, or a project of its VMs or their networks.

        Nothing tells on which project a finding without VMs depends, so any write may affect it.
        """
        ports = [self.topology.ports.get(uuid) for uuid in finding.affected_ports]
        if self.concerns_everyone or not ports:
            return True
        named = {finding.subject.key, *finding.nodes}
        sender = self.topology.ports.get(finding.sender)
        projects = {project for port in filter(None, (*ports, sender)) for project in (port.project, port.device.project)}
        return not named.isdisjoint(self.objects) or not projects.isdisjoint(self.projects)


def _is_of_object(write: Write) -> bool:
    """Return whether a write changed the configuration, and not the state that agents keep about it."""
    return len(write.node["at"]) == 1 and write.kind not in _LEARNED_KINDS


def _providers(topology: Topology) -> set[str | None]:
    """Return the projects that own an edge router or an external network, on which all others depend."""
    external = (topology.bridges.get(uuid or "") for uuid in topology.neutron.external_networks)
    return {device.project for device in (*map(topology.routers.get, topology.uplinks), *external) if device}
