# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the endpoints that the user has named in the run's topology."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence

from ...analysis.analysis import Analysis
from ...model import UUID
from ...network.service import Service
from ...record.commands import with_labels
from ...run import loaders
from ...run.errors import UserError
from ...run.state import RunState
from ...texts.plain import plain
from ...topology.endpoints.expected import Traffic
from ...topology.endpoints.pairs import choose_pair
from ...topology.endpoints.resolve import EndpointNotFound, PortlessVm, ResolvedEndpoint, inventory_names, resolve_vm, with_missing_ports
from ...topology.history_window import HistoryWindow
from ...topology.model import Topology
from . import topology_history


def endpoint_names(run: RunState) -> Sequence[str]:
    """Return the endpoints as the user wrote them: midonet_vm for locate, or midonet_from and midonet_to for trace."""
    return run.options.question(run.invocation.playbook)


def hosts_by_nsdb_id(analysis: Analysis) -> Mapping[str, str | None]:
    """Return the inventory name for each host UUID in NSDB, or None where no host of the inventory matches."""
    record = analysis.record
    return inventory_names(require_topology(analysis), {host: record.host(host).address for host in record.hosts()})


def resolve_to_show(run: RunState) -> tuple[Topology, list[tuple[ResolvedEndpoint, str | None]], HistoryWindow | None]:
    """Resolve the user's endpoints for the final report, and print how they were chosen.

    Returns:
        The topology, each endpoint with its host's inventory name or None, and the history since midonet_since if that is set.
    """
    endpoints, choices, window = resolve_question(run)
    for choice in choices:
        run.note(plain(choice))
    analysis = run.analysis
    hosts_by_id = hosts_by_nsdb_id(analysis)
    return require_topology(analysis), [(endpoint, host_of(endpoint, hosts_by_id)) for endpoint in endpoints], window


def named_vm_ids(topology: Topology, names: Sequence[str]) -> Iterator[str | None]:
    """Yield the UUIDs of the VMs that these endpoint names refer to, and None for an endpoint that is not a VM.

    A VM without a port, such as one in the ERROR state, is not in the topology. Its UUID is the name itself, or comes from the name lookup.
    """
    for name in names:
        try:
            yield resolve_vm(topology, name)[0]["server"]
        except EndpointNotFound:
            text = name.strip().lower()
            if UUID.fullmatch(text):
                yield text
            else:
                yield from topology.directory.vms_named(text)


def _resolve_endpoints(topology: Topology, names: Sequence[str]) -> tuple[list[ResolvedEndpoint], list[str]]:
    """Resolve one name to all ports of that VM, or two names to the source and destination of a trace.

    Returns:
        The endpoints, and notes on how the ports of a trace were chosen.

    Raises:
        UserError: A VM is unknown, the source cannot start such a trace, or both endpoints are the same. A VM may be traced to its own
            floating IP.
    """
    try:
        ports_by_vm = [resolve_vm(topology, name) for name in names]
    except EndpointNotFound as error:
        if isinstance(error, PortlessVm) and len(names) == 1:
            return [error.endpoint], []
        raise UserError(str(error)) from None
    source_ports = ports_by_vm[0]
    if source_ports[0]["kind"] in ("dhcp", "metadata"):
        raise UserError(f"{names[0]} can only be the far end of a trace: -e midonet_to={names[0]}")
    if len(ports_by_vm) == 1:
        return with_missing_ports(topology, source_ports), []
    pair = choose_pair(topology, *ports_by_vm)
    if pair.source["kind"] == "address":
        raise UserError(f"{names[0]} is {pair.source['role']}; a trace starts at a VM or outside the cloud")
    if pair.source["outside"] and pair.destination["kind"] in ("dhcp", "metadata"):
        raise UserError(f"only a VM can reach {names[1]}")
    targets_floating_ip = pair.destination["asked"] in pair.destination["floating"]
    is_same_endpoint = (pair.source["kind"], pair.source["port"]) == (pair.destination["kind"], pair.destination["port"])
    if is_same_endpoint and not targets_floating_ip:
        problem = "both outside the cloud" if pair.source["outside"] else "the same VM"
        raise UserError(f"{' and '.join(names)} are {problem}")
    return [pair.source, pair.destination], pair.notes


def port_ids(ports: Iterable[ResolvedEndpoint]) -> list[str]:
    return sorted(filter(None, (port["port"] for port in ports)))


def host_of(endpoint: ResolvedEndpoint, hosts_by_id: Mapping[str, str | None]) -> str | None:
    """Return the inventory name of the host that an endpoint's port is bound to, or None if it is unbound or the host is unknown."""
    return hosts_by_id.get(endpoint["host_id"] or "")


def resolve_question(run: RunState) -> tuple[list[ResolvedEndpoint], list[str], HistoryWindow | None]:
    """Resolve the endpoints that the user named in the run's topology.

    Returns:
        The endpoints, notes on how they were chosen, and the history since midonet_since, or None if that is not set.

    Raises:
        UserError: An endpoint cannot be resolved. If it existed at midonet_since, the message says what happened to it.
    """
    names = endpoint_names(run)
    options, analysis = run.options, run.analysis
    topology = require_topology(analysis)
    window = loaders.history_window_of(analysis, options.since) if options.since else None
    try:
        return *_resolve_endpoints(topology, names), window
    except UserError as error:
        history_lines = _describe_former_endpoints(window, names, options.service) if window else []
        raise UserError("; ".join([str(error), *history_lines])) from None


def _describe_former_endpoints(window: HistoryWindow, names: Sequence[str], service: Service) -> list[str]:
    """Describe what happened to a VM or floating IP that is no longer found; return no lines if it was missing at midonet_since too."""
    try:
        ends, _choices = _resolve_endpoints(window.at_start, names)
    except UserError:
        return []
    is_trace = len(names) == 2  # locate takes a single name
    if is_trace:
        clauses = topology_history.describe_connection_history(window, ends, Traffic(service))
    else:
        clauses = topology_history.describe_vm_history(window, ends, service)
    return [plain(f"{label}: {text}") for label, text in notes_on_history(window, clauses)]


def notes_on_history(window: HistoryWindow, clauses: Iterable[str]) -> list[tuple[str, str]]:
    """Label statements about the past with the time of midonet_since, and add a note on how far back ZooKeeper's log reaches."""
    notes = [(f"at {window.start_text}", clause) for clause in clauses]
    return [*notes, ("log", window.coverage_note)]


def require_topology(analysis: Analysis) -> Topology:
    """Return the virtual topology from the host that read most of it. Raises UserError if no host could read the ports."""
    record, topology = analysis.record, analysis.topology
    if topology.ports.was_read:
        return topology
    reasons = [
        f"{host}: {record.host(host).reason if record.failed_to_respond(host) else status['reason']}"
        for host, status in topology.origin.readers.items()
        if record.was_contacted(host)
    ]
    why = "; ".join(reasons[:3]) or "no host that could read them is in the inventory and within --limit"
    raise UserError(f"neither NSDB nor the API returned the virtual ports: {with_labels(why)}")
