# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Decide whether the part of the topology around some hosts gives the same result for them as the whole (docs/internals/architecture.md).

The hosts in question are the manifest's `focus_hosts`. A run's other hosts only supply evidence.
"""

from __future__ import annotations

from collections.abc import Collection

from msgspec import Struct

from ....module_utils._host.overlay.flow_sample import SampledFlow
from ..fleet import Host
from ..fleet.agent.flows import build_replays
from ..model import SUSPECTED, Finding
from ..network.ip import is_ipv4_address
from ..topology.model import Topology
from ..topology.partial_read import needs_whole_for_ports
from ..topology.simulation.outcome import Disposition
from ..topology.sources.nsdb import COMMAND as NSDB_COMMAND
from .analysis import Analysis
from .check_config import roles_of

# Beyond these, a part would be much of the cloud, and ZooKeeper's files are quicker to read.
_MAX_HOSTS_WITH_PATHS = 4
_MAX_FLOWS_OF_GATEWAYS = 30  # each may lead to another project


class HostPart(Struct, frozen=True):
    """What to read of the topology.

    Attributes:
        host_ids: The hosts whose ports are needed.
        with_paths: Those of them whose VMs' paths are needed too.
        addresses: The further addresses to which those paths lead.
    """

    host_ids: set[str]
    with_paths: set[str]
    addresses: set[str]


def part_for(analysis: Analysis, in_question: Collection[str]) -> HostPart | None:
    """Return the part that the hosts' output of round 1 calls for, or None if only the whole topology will do."""
    record = analysis.record
    host_ids = _ids_of_agents(analysis)
    # All VMs depend on a gateway, and an API host stands for the topology as a whole.
    asks_about_all_vms = _verifies_vms(analysis) and not set(in_question).isdisjoint(record.hosts_in("gateway", "api"))
    replayed = _hosts_with_replays(analysis, in_question)
    with_paths = _ids_with_paths(replayed, _verifies_vms(analysis))
    if not host_ids or asks_about_all_vms or with_paths is None:
        return None
    addresses = {flow["received"][end] for host in replayed for flow in _flows_of(host) for end in ("source", "destination")}
    return HostPart(host_ids, with_paths, set(filter(is_ipv4_address, addresses)))


def _ids_of_agents(analysis: Analysis) -> set[str]:
    """Return the UUIDs of the agents that have responded; none if one has no ID, or is too old for a partial read."""
    entries = ((host, analysis.record.host(host.name)) for host in analysis.facts.hosts if host.is_agent)
    host_ids = {host.host_id if entry.generation != "legacy" else None for host, entry in entries if entry.rounds}
    return set(filter(None, host_ids)) if all(host_ids) else set()


def _ids_with_paths(replayed: Collection[Host], verifies_vms: bool) -> set[str] | None:
    """Return the UUIDs of the compute hosts whose VMs' paths are needed, or None if that would be too much of the cloud."""
    with_paths = {str(host.host_id) for host in replayed if not host.is_in("gateway") and (verifies_vms or _flows_of(host))}
    flows_of_gateways = sum(len(_flows_of(host)) for host in replayed if host.is_in("gateway"))
    return with_paths if len(with_paths) <= _MAX_HOSTS_WITH_PATHS and flows_of_gateways <= _MAX_FLOWS_OF_GATEWAYS else None


def ports_to_verify(analysis: Analysis) -> list[str]:
    """Return the UUIDs of the ports of the hosts in question, if the run verifies the connections of VMs."""
    in_question = analysis.record.run.focus_hosts if _verifies_vms(analysis) else ()
    return sorted({binding.port for binding in analysis.facts.build_fleet_index().bindings if binding.host in in_question})


def is_sufficient(analysis: Analysis) -> bool:
    """Return whether the part that was read has all that the checks of the hosts in question look at."""
    part, run = analysis.topology, analysis.record.run
    if not _has_all_bindings(analysis) or ("bgp" in roles_of(analysis.record) and part.speaker_ports):
        return False
    names = {host.name for host in _hosts_with_replays(analysis, run.focus_hosts)}
    replays = (replay for replay in build_replays(analysis.facts.build_fleet_index()) if replay.host.name in names)
    if any(end.disposition is Disposition.NOT_SIMULATED for replay in replays for end in replay.outcome.terminations):
        return False
    return not (run.focus and (_uses_container(part, run.focus) or needs_whole_for_ports(part, run.focus)))


def explains_findings(analysis: Analysis) -> bool:
    """Return whether the part is enough for what the checks have found.

    The whole topology has the history of a fault, and all VMs that it affects. It adds nothing to the fault of a compute host whose VMs
    were verified, and is not worth reading for one of a compute host that only supplies evidence.
    """
    record = analysis.record
    others = set(record.hosts_in("gateway", "zookeeper", "cassandra", "api"))
    in_question = others.union(record.run.focus_hosts)
    needed = {check.id for check in analysis.config.checks if check.definition.report.needed_for}
    needing_whole = others if _verifies_vms(analysis) else in_question

    def needs_whole(finding: Finding) -> bool:
        hosts = {finding.subject.host, finding.subject.peer} - {""}
        if finding.status == "unknown":
            may_be_unread = any(evidence.command_id == NSDB_COMMAND for evidence in finding.evidence) and not finding.failed_command
            matters = finding.check in needed or finding.state in SUSPECTED or analysis.topology.origin.reason in finding.reason
            return may_be_unread and matters and (not hosts or not hosts.isdisjoint(in_question))
        is_verified_with_vms = _verifies_vms(analysis) and finding.affected_ports
        return finding.status == "fail" and (not hosts.isdisjoint(needing_whole) if hosts else not is_verified_with_vms)

    return not any(map(needs_whole, analysis.confirmation().first.findings))


def _has_all_bindings(analysis: Analysis) -> bool:
    """Return whether the part is intact, has the run's hosts, and shows what each of their interfaces is for."""
    part = analysis.topology
    host_ids = {host.host_id for host in analysis.facts.hosts if host.is_agent and host.host_id}
    # A hardware VTEP makes demands on every host with a VM on its networks.
    if not part.is_finished_partial_read or part.all_broken() or part.vteps or not host_ids.issubset(part.hosts):
        return False
    # Only the other ports of its bridge show that an interface is a trunk.
    on_bridges = (port for port in part.ports.values() if port.kind == "bridge" and port.host_id in host_ids)
    return all(port.device.ports.is_whole or (port.interface or "").startswith("tap") for port in on_bridges)


def _uses_container(part: Topology, ports: Collection[str]) -> bool:
    """Return whether one of these ports is that of a VPN's or a health monitor's container, or its network is linked to such a router."""
    routers = {link.device_id for port in ports for link in part.bridges.resolve(part.ports[port].device_id).router_ports.known}
    of_containers = (part.ports.get(container.port_id or "") for container in part.containers.values() if container.kind != "quagga")
    return any(port and (port.id in ports or port.device_id in routers) for port in of_containers)


def _verifies_vms(analysis: Analysis) -> bool:
    return not {"topology", "vm"}.isdisjoint(roles_of(analysis.record))


def _hosts_with_replays(analysis: Analysis, in_question: Collection[str]) -> list[Host]:
    """Return the agents whose sampled flows matter.

    A gateway fails a guard for the faults of its partners too. And the flows of any host can show that an uplink loses connections.
    """
    record = analysis.record
    names = set(in_question)
    if not names.isdisjoint(record.hosts_in("gateway")):
        names.update(record.hosts() if "bgp" in roles_of(record) else record.hosts_in("gateway"))
    return [host for host in analysis.facts.hosts if host.is_agent and host.name in names]


def _flows_of(host: Host) -> list[SampledFlow]:
    sample = host.facts["flow_sample"]
    return sample["flows"] if sample else []
