# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Choose the hosts that locate and trace collect from, and what they look for there."""

from __future__ import annotations

import secrets
from collections.abc import Iterator, Mapping, Sequence
from itertools import chain

from msgspec import structs
from msgspec.structs import replace

from .....module_utils._host.collector.command import is_word
from ...grouping import group_by
from ...run import nova_lookup
from ...run.errors import UserError
from ...run.jobs import Round, Step
from ...run.state import RunState
from ...topology.endpoints.resolve import ResolvedEndpoint, has_attachment
from ...topology.model import Topology
from .observe.attachment import Attachment, find_attachments
from .observe.tool_plan import ToolTask, plan_tools, plan_vm_probes
from .question import host_of, hosts_by_nsdb_id, port_ids, require_topology, resolve_question
from .tools import announce
from .vm_search import load_vm_states, search_unplugged

_ROUND_OF_TOOLS = 3
_Ports = Sequence[ResolvedEndpoint]


def choose_hosts(run: RunState) -> Iterator[Step]:
    """Find the named VMs in the topology, and choose the hosts to collect from and the opt-in tools, such as tcpdump, to run there.

    If a port is inactive or unbound, the compute hosts are first searched for its VM. In check mode the tools are only announced.

    Raises:
        UserError: The topology was not read, or an endpoint is unknown or unsuitable.
    """
    load_vm_states(run)
    record, options = run.record, run.options
    endpoints, _choices, _history_window = resolve_question(run)
    hosts_by_id = hosts_by_nsdb_id(run.analysis)
    unplugged = [port for port in endpoints if port["server"] and (port["active"] is False or not port["host_id"])]
    for uuid, ports in sorted(group_by(unplugged, lambda port: port["server"]).items()):
        yield from search_unplugged(record, uuid, {host_of(port, hosts_by_id) for port in ports}, hosts_by_id)
    # Traffic is only followed between taps and uplinks.
    attached_endpoints = list(filter(has_attachment, endpoints))
    topology = require_topology(run.analysis)
    attachments = [_attachments_in_inventory(topology, endpoint, hosts_by_id) for endpoint in attached_endpoints]
    plan = _plan_locate if options.vm else _plan_trace
    for task in plan(run, attached_endpoints, attachments):
        announce(run, task.host, task.description)
        if not run.invocation.is_check_mode:
            job = run.tools.setdefault(task.host, Round(_ROUND_OF_TOOLS, {"tool_run": f"r{secrets.token_hex(6)}"}))
            job.tools.append(task.command)
            job.params.update(task.params)


def _plan_locate(run: RunState, ports: _Ports, attachments: Sequence[Sequence[Attachment]]) -> list[ToolTask]:
    """Restrict a locate run to the VM's hosts and the gateways, and return the tasks of the opt-in tools that the user enabled.

    `attachments` lists, for each of the VM's ports, the host interfaces that it is attached to.
    """
    options = run.options
    all_attachments = list(chain.from_iterable(attachments))
    # locate treats the outside as the destination. The VM's host and the gateways ping each other, as in troubleshoot.
    _narrow_run(run, [ports, []], all_attachments, with_gateways=True)
    run.record.update_manifest({"probe": True, "focus": port_ids(ports)})
    tasks = plan_tools([all_attachments], options.service, structs.asdict(options))
    if options.probe:
        tasks += plan_vm_probes(run.analysis.topology, all_attachments, options.service)
    return tasks


def _plan_trace(run: RunState, ends: _Ports, attachments: Sequence[Sequence[Attachment]]) -> list[ToolTask]:
    """Restrict a trace to the hosts of its endpoints, and return the tasks of the opt-in tools that the user enabled.

    `attachments` lists the taps or uplinks of each endpoint. The gateways are included if an endpoint is outside the cloud. Raises
    UserError if the tools cannot be used for these endpoints.
    """
    with_gateways = any(end["outside"] for end in ends)
    _narrow_run(run, [[end] for end in ends], list(chain.from_iterable(attachments)), with_gateways)
    are_both_ends_attached = len(ends) == 2  # `ends` lacks an endpoint that has no tap or uplink
    if run.options.probe and are_both_ends_attached:
        announce(run, ", ".join(run.hosts), "ping the other hosts on the path, to measure loss and MTU")
        run.record.update_manifest({"probe": not run.invocation.is_check_mode})
    try:
        return plan_tools(attachments, run.options.service, structs.asdict(run.options))
    except ValueError as error:
        raise UserError(str(error)) from None


def _attachments_in_inventory(topology: Topology, endpoint: ResolvedEndpoint, hosts_by_id: Mapping[str, str | None]) -> list[Attachment]:
    """Return the taps or uplinks of an endpoint, each with its host's inventory name, or "" if the host is not in the inventory."""
    attachments = find_attachments(topology, {}, endpoint, None)
    return [replace(attachment, host=host_of(attachment.endpoint, hosts_by_id) or "") for attachment in attachments]


def _narrow_run(run: RunState, ends: Sequence[_Ports], attachments: Sequence[Attachment], with_gateways: bool) -> None:
    """Restrict the run to the hosts of its endpoints, and set the addresses that those hosts search their flows for.

    Other hosts are removed from the manifest and counted as left out, unless they have already been contacted.

    Args:
        ends: The ports of the source and the ports of the destination.
        attachments: The taps or uplinks of those ports.
    """
    record = run.record
    hosts_to_collect = {attachment.host for attachment in attachments if attachment.host} | nova_lookup.hosts_with_vms(record)
    if with_gateways:
        hosts_to_collect |= {host for host in record.hosts() if "gateway" in record.host(host).groups}
    kept_hosts = hosts_to_collect | {host for host in record.hosts() if record.was_contacted(host)}
    hosts = {name: host for name, host in record.run.hosts.items() if name in kept_hosts}
    left_out = record.run.left_out + len(record.hosts()) - len(kept_hosts)
    record.update_manifest({"hosts": hosts, "left_out": left_out})
    run.flow_search = _flow_search_params(ends, attachments)
    run.sample_addresses = dict.fromkeys(hosts_to_collect, _search_terms(list(chain.from_iterable(ends))))
    run.hosts = sorted(hosts_to_collect)


def _flow_search_params(ends: Sequence[_Ports], attachments: Sequence[Attachment]) -> dict[str, list[str]]:
    """Return the source, destination and tunnel addresses that hosts search their datapath flows for, as command parameters.

    `ends` holds the ports of the source and those of the destination. It lacks an endpoint that has no tap or uplink, and the result is
    then empty.
    """
    if len(ends) != 2:
        return {}
    source_terms, destination_terms = map(_search_terms, ends)
    tunnel_addresses = chain.from_iterable(attachment.tunnel_addresses for attachment in attachments)
    peers = sorted({address for address in tunnel_addresses if is_word(address)})
    return {
        # An end outside the cloud may have any address, so all flows of the VM are wanted.
        "path_from": source_terms or destination_terms,
        "path_to": destination_terms or source_terms,
        "path_peers": peers or ["none"],
    }


def _search_terms(ports: _Ports) -> list[str]:
    """Return the fixed, floating and MAC addresses of these ports, except any that are unsafe in a shell command."""
    addresses = chain.from_iterable((*port["addresses"], *port["floating"], port["mac"]) for port in ports)
    return [address for address in addresses if address and is_word(address)]
