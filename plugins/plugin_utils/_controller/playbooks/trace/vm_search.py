# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Search Nova and the compute hosts for the VMs that the user has named."""

from __future__ import annotations

from collections.abc import Generator, Iterable, Iterator, Mapping, Sequence

from ...analysis import vm_names
from ...inventory.nova_vms import NovaState
from ...record.manifest import Lookup, QueriedName
from ...record.record import Record
from ...run import nova_lookup, topology_readers
from ...run.jobs import ListVms, Result, Step
from ...run.stages.collect import LARGE_FLEET_HOSTS
from ...run.state import RunState
from ...texts import sentence
from ...texts.plain import hosts as list_hosts
from ...topology.endpoints.resolve import host_key
from .question import endpoint_names, named_vm_ids, require_topology


def resolve_names(run: RunState) -> Iterator[Step]:
    """Resolve the VM names that the user gave to UUIDs, because NSDB does not store VM names.

    Nova is queried first, and libvirt on all compute hosts for any name that remains. Only the matching VMs are saved in the manifest, with
    the reasons why the search may be incomplete.
    """
    record = run.record
    lookup = Lookup([QueriedName(name) for name in nova_lookup.extract_vm_names(endpoint_names(run))])
    if lookup.unknown and run.invocation.has_live_host:
        vms, lookup.gaps = nova_lookup.fetch_vms(lookup.unknown, run.invocation.cloud, run.note)
        hosts_by_short_name = {host_key(host): host for host in record.hosts()}
        vm_names.resolve_names(lookup, [{**vm, "host": hosts_by_short_name.get(host_key(vm["host"]))} for vm in vms])
    if lookup.unknown:
        results = yield from _search_libvirt(record.hosts_in("compute"), lookup.unknown)
        unresponsive = [host for host, result in results.items() if not result.has_all_vms]
        vm_names.resolve_names(lookup, [vm for result in results.values() for vm in result.vms])
        if unresponsive:
            lookup.gaps.append(sentence(t"the VMs of {len(unresponsive):host} could not be listed"))
            run.note(f"the VMs of {list_hosts(unresponsive)} could not be listed, so they cannot be found by name")
        if record.run.left_out:
            lookup.gaps.append("nothing was collected from hosts outside --limit")
    record.update_manifest({"lookup": lookup})


def _search_libvirt(hosts: Iterable[str], names: list[str]) -> Generator[Step, None, dict[str, Result]]:
    """Yield a step that searches compute hosts for the VMs that may match the names, and return each host's result."""
    step = Step("Search the compute hosts for the VMs", dict.fromkeys(hosts, ListVms(names)))
    yield step
    return step.results


def load_vm_states(run: RunState) -> None:
    """Query Nova for the states of the named VMs. A replay uses the recorded states, because Nova knows only the present."""
    record = run.record
    if topology_readers.Progress.of(record).is_replayed:
        run.open(Record.open(record.path))  # the worker that replayed the topology has added them to the manifest
        return
    topology = require_topology(run.analysis)
    nova_lookup.fetch_vm_states(record, named_vm_ids(topology, endpoint_names(run)), topology, run.invocation.cloud, run.note)


def search_unplugged(record: Record, uuid: str, port_hosts: set[str | None], hosts_by_id: Mapping[str, str | None]) -> Iterator[Step]:
    """Search libvirt for a VM, and save in the manifest which hosts have it and which certainly do not.

    This is for a VM whose port is inactive or unbound: it may be stopped, or running on another host. In a large fleet, the other hosts
    are searched only if it does not run on its port's host, or Nova names another.

    Args:
        port_hosts: The hosts that those ports are bound to, with None for an unbound port or an unknown host.
        hosts_by_id: The inventory name for each host UUID in NSDB.
    """
    computes = record.hosts_in("compute")
    lookup = record.run.lookup
    own_host = _only_expected_host(computes, port_hosts, lookup.states.get(uuid)) if len(computes) >= LARGE_FLEET_HOSTS else None
    results = yield from _search_libvirt([own_host] if own_host else [], [uuid])
    if any(uuid in result.running for result in results.values()):
        lookup.unsearched = len(computes) - 1
    else:
        results |= yield from _search_libvirt([host for host in computes if host != own_host], [uuid])
    _add_search_results(lookup, uuid, results, hosts_by_id)
    record.update_manifest({"lookup": lookup})


def _add_search_results(lookup: Lookup, uuid: str, results: Mapping[str, Result], hosts_by_id: Mapping[str, str | None]) -> None:
    matches = [vm for result in results.values() for vm in result.vms if vm["id"] == uuid]
    hosts_without_vm = {host for host, result in results.items() if result.has_all_vms} - {vm["host"] for vm in matches}
    lookup.names = [*(queried for queried in lookup.names if queried.name != uuid), QueriedName(uuid, matches)]
    lookup.absent[uuid] = sorted(host_id for host_id, host in hosts_by_id.items() if host in hosts_without_vm)


def _only_expected_host(computes: Sequence[str], port_hosts: set[str | None], in_nova: NovaState | None) -> str | None:
    """Return the compute host that all of a VM's ports are bound to, unless Nova names another or is moving the VM."""
    host, *others = port_hosts
    if others or host not in computes:
        return None
    is_doubted = in_nova is not None and (bool(in_nova.task) or host_key(in_nova.host) not in ("", host_key(host)))
    return None if is_doubted else host
