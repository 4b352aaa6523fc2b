# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the connections that were lost or gained between two records, by simulating both topologies."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from itertools import product
from pathlib import Path

from msgspec import Struct

from ...analysis.analysis import Analysis
from ...analysis.check_config import CheckConfig, roles_of
from ...analysis.host_facts import topology_of
from ...diagnosis.commands import with_record
from ...diagnosis.entries import change_entry
from ...fleet.topology.problems import coverage_of
from ...inventory.nova_vms import NovaState, merge_states
from ...model import Finding, Subject, Waiver
from ...record.diagnosis import ConnectionBlock, ConnectionChange, ConnectionChanges, ConnectionEnd
from ...record.record import Record
from ...texts import sentence
from ...texts.plain import natural
from ...topology.explain import names
from ...topology.history_window import HistoryWindow
from ...topology.model import Topology
from ...topology.symbolic import NotComputed
from ...topology.symbolic.set_formatter import ALL, EVERY_ADDRESS
from . import topology_diff
from .comparison import not_compared, without_topology
from .topology_diff import Cause, Edit, NamedEndpoint

# The kinds of change that count as problems, each with the ID that a waiver uses as its check. "opened" is newly reachable from outside.
WAIVABLE = {"lost": "compare.connection.lost", "opened": "compare.connection.opened", "unknown": "compare.connection.unknown"}
_MAX_NAMED = 4
_MAX_BLOCKS = 2


class _Context(Struct, frozen=True):
    """The inputs for deciding whether a changed connection counts as a problem, and for finding out when it changed."""

    check_config: CheckConfig
    accepts_neutron_changes: bool
    history_window: HistoryWindow | None  # None when two records are compared
    record_path: Path  # the later record, for the suggested trace commands
    nova_states: Mapping[str, NovaState]  # each VM's latest state in Nova according to that record, by UUID


def connection_changes(before: Record | HistoryWindow, after: Record, accepts_neutron_changes: bool = False) -> ConnectionChanges:
    """Compare the simulated connectivity at two points in time.

    Args:
        before: The earlier record, or a window of ZooKeeper's history, which supplies both topologies.
        after: The later record, whose waivers apply.
        accepts_neutron_changes: Do not count a change as a problem if Neutron's objects changed accordingly.

    Returns:
        The "connections" part of comparison.json. If either record lacks a whole topology, it only says why nothing was compared.
    """
    window = before if isinstance(before, HistoryWindow) else None
    states = merge_states(*(record.run.lookup.states for record in (after, *after.confirmation_rounds())))
    context = _Context(Analysis(after).config, accepts_neutron_changes, window, after.path, states)
    if isinstance(before, HistoryWindow):
        return {
            **_compare_topologies(before.at_start, before.now, context),
            "from_log": f"Only the virtual topology was compared, not the hosts. {before.coverage_note}.",
        }
    earlier, later = topology_of(before), topology_of(after)
    has_earlier, has_later = _is_comparable(earlier), _is_comparable(later)
    if has_earlier and has_later:
        return _compare_topologies(earlier, later, context)
    is_expected = has_earlier or has_later or _should_have_topology(before) or _should_have_topology(after)
    return without_topology(has_earlier, has_later, is_expected)


def _compare_topologies(earlier: Topology, later: Topology, context: _Context) -> ConnectionChanges:
    """Return the connections that differ between two topologies, and the gaps in the comparison.

    VMs on failed hosts come first, then VMs that lost their binding. The result's `has_regression` is true if any change is a problem
    that is neither waived nor accepted.
    """
    gap_reasons = {"earlier": _incompleteness_reason(earlier), "later": _incompleteness_reason(later)}
    gaps = [f"not all connections were compared: in the {side} run, {reason}" for side, reason in gap_reasons.items() if reason]
    try:
        difference = topology_diff.changes(earlier, later)
    except NotComputed as error:
        return not_compared(f"connections were not compared: {error}", is_gap=True)
    if difference.contradicted:
        gaps.append(
            f"not all connections were compared: two computations disagree about {difference.contradicted[0]}; please report this as a bug"
        )
    changes = [_failed_host_change(host, vms, context, earlier) for host, vms in difference.stranded.items()]
    if context.history_window:
        changes += _unbound_vm_changes(context.history_window, context)
    changes += [_describe_change(change, context, later) for change in difference.changes]
    return ConnectionChanges(
        not_compared="",
        gaps=gaps,
        changes=changes,
        added_vms=difference.added_vms,
        removed_vms=difference.removed_vms,
        is_bounded=difference.is_bounded,
        not_simulated=difference.not_simulated,
        unaddressed=difference.unaddressed,
        has_regression=any(change["kind"] in WAIVABLE and not (change["waiver"] or change["accepted"]) for change in changes),
        from_log="",
    )


def _is_comparable(topology: Topology) -> bool:
    """Return whether the topology was read for the whole cloud, including its ports and rules."""
    return not topology.is_partial_read and topology.ports.was_read and topology.rules.was_read


def _should_have_topology(record: Record) -> bool:
    """Return whether the run was expected to read the topology: it includes that role, and has an agent or an API host."""
    fleet = Analysis(record).facts.build_fleet_index()
    has_midonet = bool(fleet.agents or fleet.in_group("api"))
    return has_midonet and "topology" in roles_of(record)


def _incompleteness_reason(topology: Topology) -> str | None:
    """Return why the topology is incomplete, or None if it is complete.

    A malformed object counts, because its missing connections must not be mistaken for "no change".
    """
    broken = names.listing(f"{entry.kind} {entry.id}" for entry in topology.all_broken())
    if reason := coverage_of(topology).reason:
        return reason
    return f"{broken} could not be decoded" if broken else None


def _failed_host_change(host: str, vms: list[NamedEndpoint], context: _Context, topology: Topology) -> ConnectionChange:
    """Build the change that reports a failed host's VMs as having lost all connections, rather than as deleted."""
    host_id = topology.ports[vms[0].id].host_id or ""
    return _all_connections_lost(vms, Edit(host_id, f"the agent on {host} is no longer alive"), context, topology)


def _unbound_vm_changes(window: HistoryWindow, context: _Context) -> Iterator[ConnectionChange]:
    """Yield an "all connections lost" change for each VM port that lost its host binding during a window of ZooKeeper's history.

    VMs that Nova has shelved are skipped. If a VM's state in Nova is unknown, the text mentions shelving as a possibility. Comparing two
    records does not need this, because a lost binding then shows up as a cause on the VM's host.
    """
    for vm in window.unbound_vms():
        vm_id = window.now.owner(vm.port_id).server
        state = context.nova_states.get(vm_id or "")
        if state and state.status.startswith("SHELVED"):
            continue
        may_be_shelved = bool(vm_id) and (state is None or state.is_unknown)
        reason = (
            f"the port of {vm.name} is no longer bound to a host; without a response from Nova, it is unknown whether it was shelved"
            if may_be_shelved
            else f"the port of {vm.name} is no longer bound to a host"
        )
        change = _all_connections_lost([NamedEndpoint.of_vm(vm)], Edit(vm.port_id, reason), context, window.at_start)
        yield {**change, "events": list(map(change_entry, window.unbinding_of(vm.port_id)))}


def _all_connections_lost(vms: list[NamedEndpoint], edit: Edit, context: _Context, topology: Topology) -> ConnectionChange:
    """Build a change stating that these VMs lost every connection; `edit` gives the responsible object and the reason."""
    anywhere = NamedEndpoint.of_addresses(EVERY_ADDRESS, (ALL,), "anywhere")
    entry = _describe_change(topology_diff.Change("lost", vms, [anywhere], (ALL,), Cause(edit, example="")), context, topology)
    [outbound] = entry["blocks"]
    sources = _short_list(endpoint["name"] for endpoint in entry["sources"])
    return {
        **entry,
        "blocks": [outbound, {**outbound, "sources": outbound["destinations"], "destinations": outbound["sources"]}],
        "text": f"all connections of {sources} are lost: {edit.text}",
    }


def _describe_change(change: topology_diff.Change, context: _Context, topology: Topology) -> ConnectionChange:
    """Convert a connectivity change to its entry in comparison.json, adding its sentence, any waiver, and the NSDB writes behind it."""
    sources, destinations = _sorted_endpoints(change.sources), _sorted_endpoints(change.destinations)
    edit = change.cause.edit
    is_problem = change.kind in WAIVABLE
    waiver = _find_waiver(WAIVABLE[change.kind], change, context.check_config, topology) if is_problem else None
    events = context.history_window.events_behind(edit, change.cause.question) if context.history_window else []
    blocks = list(_blocks(change))
    return ConnectionChange(
        kind=change.kind,
        text=f"{'; '.join(_statements(change, blocks))}: {edit.text}",
        sources=list(map(_endpoint_entry, sources)),
        destinations=[{**_endpoint_entry(endpoint), "services": list(endpoint.services)} for endpoint in destinations],
        services=list(change.services),
        uniform=change.is_uniform,
        blocks=blocks,
        on_some_paths=change.on_some_paths,
        reason=edit.text,
        object=edit.object_id,
        by_neutron=edit.by_neutron,
        example=change.cause.example,
        command=with_record(change.cause.command, context.record_path),
        waiver={"reason": waiver.reason, "until": waiver.until} if waiver else None,
        accepted=is_problem and context.accepts_neutron_changes and edit.by_neutron,
        events=list(map(change_entry, events)),
    )


def _blocks(change: topology_diff.Change) -> Iterator[ConnectionBlock]:
    """Split a change into parts in which every combination of source, destination and service is affected, and one for any rest."""
    for block in change.blocks:
        yield ConnectionBlock(
            sources=_labels(block.sources), destinations=_labels(block.destinations), services=list(block.services), uniform=True
        )
    rest = change.other_sources if change.blocks else change.sources
    if rest:
        yield ConnectionBlock(
            sources=_labels(rest), destinations=_labels(change.destinations), services=list(change.services), uniform=change.is_uniform
        )


def _labels(endpoints: Iterable[NamedEndpoint]) -> list[str]:
    """Return the endpoints' labels in display order. Different VMs with the same name are all kept, so that they can be counted."""
    distinct = {(endpoint.id, endpoint.label): endpoint.label for endpoint in _sorted_endpoints(endpoints)}
    return list(distinct.values())


def _statements(change: topology_diff.Change, blocks: list[ConnectionBlock]) -> Iterator[str]:
    """Yield a clause for each of the first few blocks. It holds for everything that it names, unless it says "some"."""
    for block in blocks[:_MAX_BLOCKS]:
        yield _statement(change, block)
    if len(blocks) > _MAX_BLOCKS:
        yield "likewise for other connections"


def _statement(change: topology_diff.Change, block: ConnectionBlock) -> str:
    """Describe a block of a change. A path is an uplink, a route or a pool member, and "some" are combinations of the three lists."""
    sources, destinations, services = map(_short_list, (block["sources"], block["destinations"], block["services"]))
    if change.kind == "unknown":
        return f"whether {sources} can reach {destinations} on {services} can no longer be simulated"
    is_lost = change.kind == "lost"
    if change.on_some_paths:
        return f"connections from {sources} to {destinations} on {services} now {'fail on some' if is_lost else 'pass on all'} paths"
    if block["uniform"]:
        return f"{sources} can {'no longer' if is_lost else 'now'} reach {destinations} on {services}"
    if is_lost:
        return f"some of the connections from {sources} to {destinations} on {services} are lost"
    return f"some connections from {sources} to {destinations} on {services} are new"


def _sorted_endpoints(endpoints: Iterable[NamedEndpoint]) -> list[NamedEndpoint]:
    """Sort endpoints for display: networks (which have no ID) first, and the routers and VMs that only answer pings last."""
    return sorted(endpoints, key=lambda endpoint: (bool(endpoint.id), endpoint.services == ("icmp",), natural(endpoint.label), endpoint.id))


def _endpoint_entry(endpoint: NamedEndpoint) -> ConnectionEnd:
    """Convert a source or destination to its entry in comparison.json."""
    return ConnectionEnd(
        name=endpoint.name, id=endpoint.id, addresses=list(endpoint.addresses.prefixes), excepted=list(endpoint.addresses.excepted)
    )


def _short_list(items: Iterable[object]) -> str:
    """Join the first few distinct items with commas, and count any others."""
    texts = list(dict.fromkeys(map(str, items)))
    more = len(texts) - _MAX_NAMED
    some = ", ".join(texts[:_MAX_NAMED])
    return sentence(t"{some} and {max(more, 0)} more", t"{some}")


def _find_waiver(check: str, change: topology_diff.Change, check_config: CheckConfig, topology: Topology) -> Waiver | None:
    """Return a waiver for a changed connection, or None unless every combination of its VMs and services is waived.

    Waivers match findings, so each combination is wrapped in placeholder findings with the ID `check`. If different waivers apply, the one
    that expires first is returned.
    """
    unexpired_waivers = [rule for rule in check_config.waivers if not rule.expired(check_config.today)]
    waivers = []
    for spellings in _waiver_subjects(change, topology):
        findings = [Finding(check, Subject("connection", name=subject), "fail", "topology", "") for subject in spellings]
        matching_rule = next((rule for rule in unexpired_waivers if any(map(rule.covers, findings))), None)
        if matching_rule is None:
            return None
        waivers.append(matching_rule.waiver)
    return min(waivers, key=lambda waiver: waiver.until, default=None)


def _waiver_subjects(change: topology_diff.Change, topology: Topology) -> Iterator[list[str]]:
    """Yield, for each VM and service in a change, the alternative names by which a waiver may match it, such as "db1 tcp/5432".

    The VM is the destination, or each source if the destination is a network and so has no ID.
    """
    for destination in change.destinations:
        vms = [destination] if destination.id else change.sources
        for vm, service in product(vms, destination.services):
            yield [f"{name} {service}" for name in (vm.name, *names.spellings(topology, vm.id))]
