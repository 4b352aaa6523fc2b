# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The connections that were lost or gained between two records."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from itertools import product
from pathlib import Path

from msgspec import Struct

from ..diagnosis.commands import with_record
from ..diagnosis.comparison import not_compared, without_topology
from ..diagnosis.entries import change_entry
from ..diagnosis.types import ConnectionChange, ConnectionChanges, ConnectionEnd
from ..fleet.topology.problems import coverage_of
from ..inventory.nova_vms import NovaState
from ..model import Finding, Subject, Waiver
from ..record.record import Record
from ..texts import t
from ..texts.plain import natural
from ..topology import diff
from ..topology.diff import Cause, Edit, NamedEndpoint
from ..topology.diff.change import Block
from ..topology.diff.history_window import HistoryWindow
from ..topology.explain import names
from ..topology.model import Topology
from ..topology.symbolic import NotComputed
from ..topology.symbolic.set_formatter import ALL, EVERY_ADDRESS
from .check_config import CheckConfig, roles_of
from .facts import LoadedFacts
from .host_facts import topology_of

# What a waiver names in place of a check. opened: newly open to the outside.
WAIVABLE = {"lost": "compare.connection.lost", "opened": "compare.connection.opened", "unknown": "compare.connection.unknown"}
_MAX_NAMED = 4
_MAX_BLOCKS = 2


class _Context(Struct, frozen=True):
    """What decides whether a change counts, and what can date it."""

    check_config: CheckConfig
    accepts_neutron_changes: bool
    window: HistoryWindow | None
    record: Path  # the later one, in which the examples can be traced
    states: Mapping[str, NovaState]  # by VM, what Nova last said in that record


def connection_changes(before: Record | HistoryWindow, after: Record, accepts_neutron_changes: bool = False) -> ConnectionChanges:
    """Compare who can reach whom, with the later record's waivers. accepts_neutron_changes: accept changes that Neutron explains."""
    window = before if isinstance(before, HistoryWindow) else None
    states = {vm: state for record in (after, *after.confirmation_rounds()) for vm, state in record.run.lookup.states.items()}
    context = _Context(CheckConfig.of(after), accepts_neutron_changes, window, after.path, states)
    if isinstance(before, HistoryWindow):
        return {**_changes(before.then, before.now, context), "from_log": t("past.compared", reach=before.reach)}
    earlier, later = topology_of(before), topology_of(after)
    has_earlier, has_later = _is_comparable(earlier), _is_comparable(later)
    if has_earlier and has_later:
        return _changes(earlier, later, context)
    is_expected = has_earlier or has_later or _should_have_topology(before) or _should_have_topology(after)
    return without_topology(has_earlier, has_later, is_expected)


def _changes(earlier: Topology, later: Topology, context: _Context) -> ConnectionChanges:
    cuts = {"connections.cut_before": _what_is_left_out(earlier), "connections.cut_after": _what_is_left_out(later)}
    gaps = [t(key, reason=reason) for key, reason in cuts.items() if reason]
    try:
        found = diff.changes(earlier, later)
    except NotComputed as error:
        return not_compared(t("connections.not_computed", reason=str(error)), is_gap=True)
    if found.contradicted:
        gaps.append(t("connections.contradicted", example=found.contradicted[0]))
    changes = [_stranded(host, vms, context, earlier) for host, vms in found.stranded.items()]
    changes += _unbound(context.window, context) if context.window else []
    changes += [_describe_change(change, context, later) for change in found.changes]
    return ConnectionChanges(
        not_compared="",
        gaps=gaps,
        changes=changes,
        came=found.came,
        went=found.went,
        not_simulated=found.not_simulated,
        unaddressed=found.unaddressed,
        counts=any(change["kind"] in WAIVABLE and not (change["waiver"] or change["accepted"]) for change in changes),
        from_log="",
    )


def _is_comparable(topology: Topology) -> bool:
    return not topology.is_part and topology.ports.was_read and topology.rules.was_read


def _should_have_topology(record: Record) -> bool:
    fleet = LoadedFacts(record).indexed()
    has_midonet = bool(fleet.agents or fleet.in_group("api"))
    return has_midonet and "topology" in roles_of(record)


def _what_is_left_out(topology: Topology) -> str | None:
    """Why the topology is incomplete, or None. A malformed object counts: its missing connections must not pass for "no change"."""
    broken = names.listing(f"{entry.kind} {entry.id}" for entry in topology.all_broken())
    return coverage_of(topology).reason or (f"{broken} could not be decoded" if broken else None)


def _stranded(host: str, vms: list[NamedEndpoint], context: _Context, topology: Topology) -> ConnectionChange:
    """The change that reports a failed host's VMs as having lost all connections, rather than as deleted."""
    return _all_lost(vms, Edit(topology.ports[vms[0].id].host_id or "", t("connections.host_failed", host=host)), context, topology)


def _unbound(window: HistoryWindow, context: _Context) -> Iterator[ConnectionChange]:
    """Report the VMs that lost their binding, unless Nova shelved them. Between two records, that is a cause on their host instead."""
    for vm in window.unbound():
        vm_id = window.now.owner(vm.port_id).server
        state = context.states.get(vm_id or "")
        if state and state.status.startswith("SHELVED"):
            continue
        reason = t("past.unbound_or_shelved" if vm_id and not state else "past.unbound")
        change = _all_lost([NamedEndpoint.of_vm(vm)], Edit(vm.port_id, reason), context, window.then)
        yield {**change, "events": list(map(change_entry, window.unbinding_of(vm.port_id)))}


def _all_lost(vms: list[NamedEndpoint], edit: Edit, context: _Context, topology: Topology) -> ConnectionChange:
    anywhere = NamedEndpoint.of_addresses(EVERY_ADDRESS, (ALL,), "anywhere")
    entry = _describe_change(diff.Change("lost", vms, [anywhere], (ALL,), Cause(edit, example="")), context, topology)
    return {**entry, "text": t("connections.all_lost", sources=_listed(end["name"] for end in entry["sources"]), reason=edit.text)}


def _describe_change(change: diff.Change, context: _Context, topology: Topology) -> ConnectionChange:
    sources, destinations = _sorted(change.sources), _sorted(change.destinations)
    edit = change.cause.edit
    may_count = change.kind in WAIVABLE
    waiver = _waiver(WAIVABLE[change.kind], change, context.check_config, topology) if may_count else None
    events = context.window.events_behind(edit, change.cause.question) if context.window else []
    return ConnectionChange(
        kind=change.kind,
        text=f"{'; '.join(_statements(change))}: {edit.text}",
        sources=list(map(_end, sources)),
        destinations=[{**_end(end), "services": list(end.services)} for end in destinations],
        services=list(change.services),
        uniform=change.is_uniform,
        on_some_paths=change.on_some_paths,
        reason=edit.text,
        object=edit.object_id,
        by_neutron=edit.by_neutron,
        example=change.cause.example,
        command=with_record(change.cause.command, context.record),
        waiver={"reason": waiver.reason, "until": waiver.until} if waiver else None,
        accepted=may_count and context.accepts_neutron_changes and edit.by_neutron,
        events=list(map(change_entry, events)),
    )


def _statements(change: diff.Change) -> Iterator[str]:
    """Each holds for all that it names, unless it says "some"."""
    for block in change.blocks[:_MAX_BLOCKS] or [Block(change.sources, change.destinations, change.services)]:
        sources, destinations = (_listed(end.label for end in _sorted(ends)) for ends in (block.sources, block.destinations))
        yield t(f"connections.{_text_key(change)}", sources=sources, destinations=destinations, services=_listed(block.services))
    if len(change.blocks) > _MAX_BLOCKS:
        yield t("connections.others")


def _text_key(change: diff.Change) -> str:
    """The entry of connections in en.yml that describes the change."""
    if change.kind == "unknown":
        return "unknown"
    verb = "lost" if change.kind == "lost" else "gained"
    if change.on_some_paths:
        return f"{verb}_paths"
    return verb if change.is_uniform or change.blocks else f"{verb}_some"


def _sorted(ends: Iterable[NamedEndpoint]) -> list[NamedEndpoint]:
    """Networks first, and last the routers and VMs that only answer pings."""
    return sorted(ends, key=lambda end: (bool(end.id), end.services == ("icmp",), natural(end.label), end.id))


def _end(end: NamedEndpoint) -> ConnectionEnd:
    return ConnectionEnd(name=end.name, id=end.id, addresses=list(end.addresses.prefixes), excepted=list(end.addresses.excepted))


def _listed(things: Iterable[object]) -> str:
    texts = list(dict.fromkeys(map(str, things)))
    more = len(texts) - _MAX_NAMED
    return t("connections.and_more", some=", ".join(texts[:_MAX_NAMED]), n=max(more, 0))


def _waiver(check: str, change: diff.Change, check_config: CheckConfig, topology: Topology) -> Waiver | None:
    """A waiver for the change, or None unless every combination of its VMs and services is waived."""
    valid = [rule for rule in check_config.waivers if not rule.expired(check_config.today)]
    covering = None
    for spellings in _subjects(change, topology):
        findings = [Finding(check, Subject("connection", name=subject), "fail", "topology", "") for subject in spellings]
        covering = next((rule for rule in valid if any(map(rule.covers, findings))), None)
        if covering is None:
            return None
    return covering.waiver if covering else None


def _subjects(change: diff.Change, topology: Topology) -> Iterator[list[str]]:
    """For each VM and service, the spellings that a waiver may use ("db1 tcp/5432"). The VM is the destination, or else the source."""
    for destination in change.destinations:
        vms = [destination] if destination.id else change.sources
        for vm, service in product(vms, destination.services):
            yield [f"{name} {service}" for name in (vm.name, *names.spellings(topology, vm.id))]
