# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which part of a difference goes back to which edit.

One witness is walked, and its edit accounts for all of the difference that this edit can bear on: its scope. The rest gets another
witness. So the walks grow with the senders and the edits, and not with the pairs. A scope only chooses the reason: each connection
of a difference ends up with one.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress
from functools import cache

from msgspec import Struct
from msgspec.structs import replace

from ...network.ip import MalformedAddress
from ..model import Rule
from ..progress import tracked
from ..simulation.conditions import port_range
from ..simulation.value_sets import Prefix
from ..symbolic import OUTSIDE, Connections, Space
from ..symbolic.sets import AddressVariable
from .edits import Edit, LocatedEdit
from .witness import Cause, Sender, Witness, WitnessSimulator, pick_witness

CONTRADICTED = Edit("", "the simulator sees no difference")
_ANYWHERE = (None, "0.0.0.0/0")


class AttributedPart(Struct, frozen=True):
    """The labelled connections that one cause has changed for each of these senders."""

    cause: Cause
    senders: Sequence[Sender]
    connections: Connections


class _Scope(Struct, frozen=True):
    """The connections that a cause can account for. is_for_any_sender: the edit is near the receiver, and ignores who sends."""

    cause: Cause
    connections: Connections
    is_for_any_sender: bool


class Attribution:
    """Finds the edits behind the differences of one kind: all that is lost, or all that is gained."""

    def __init__(self, simulator: WitnessSimulator) -> None:
        self._simulator = simulator
        self._cloud = simulator.passing
        self._topology = simulator.passing.topology
        self._space = simulator.passing.space
        self._for_any_sender: list[_Scope] = []
        self._receivers_on = cache(self._find_receivers)
        self._members_of = cache(self._find_members)

    def parts(self, difference: Connections, senders: Sequence[Sender]) -> Iterator[AttributedPart]:
        """Split the senders' common difference by cause. A part that the simulator contradicts has the edit CONTRADICTED."""
        for scope in self._for_any_sender:
            if part := difference & scope.connections:
                yield AttributedPart(scope.cause, senders, part)
                difference -= part
        for index, sender in enumerate(tracked(senders, "explaining the changes of VMs")):
            rest = difference
            while rest:
                scope = self._scope_of(sender, pick_witness(self._space, rest))
                part = rest & scope.connections
                rest -= part
                yield AttributedPart(scope.cause, senders[index:] if scope.is_for_any_sender else [sender], part)
                if scope.is_for_any_sender:
                    self._for_any_sender.append(replace(scope, connections=part))
                    difference -= part

    def _scope_of(self, sender: Sender, witness: Witness) -> _Scope:
        """Find the edit behind a witness, and widen the witness to all receivers and headers that this edit can affect."""
        space = self._space
        space.collect_garbage()
        found = self._simulator.examine(sender, witness) or LocatedEdit(CONTRADICTED)
        cause = self._simulator.cause(found.edit, sender.passing, witness)
        if sender.passing is None:  # the outside
            receivers = self._receivers_behind(found, witness, ()) or space.everything
            return _Scope(cause, receivers & headers_in_scope(space, found, witness.connection, [space.client, space.server]), False)
        home = self._cloud.home_of(sender.passing.port_id)
        behind = self._receivers_behind(found, witness, home)
        receivers = behind or self._receivers_as_far_as(witness, home)
        is_for_any_sender = bool(behind) and not _looks_at_sender(found)
        return _Scope(cause, receivers & headers_in_scope(space, found, witness.connection, [space.server]), is_for_any_sender)

    def _receivers_behind(self, found: LocatedEdit, witness: Witness, senders_home: Sequence[str]) -> Connections:
        """The receivers that an edit near the witness's receiver affects; else none. senders_home: the sender's network and routers."""
        segment, edit = found.segment, found.edit
        if segment is None or witness.receiver == OUTSIDE:
            return self._space.nothing
        receiver = self._space.receiver.equal_to(witness.receiver)
        if segment.port == witness.receiver:
            return receiver | self._members_of(edit.rule.chain_id if edit.rule else None)
        if segment.device in senders_home:
            return self._space.nothing
        if witness.example.server in edit.prefixes:
            return receiver
        port = self._topology.ports.get(segment.port or "")
        devices = {segment.device, port.peer.device_id} if port and port.peer else {segment.device}
        home = self._cloud.home_of(witness.receiver)
        return self._space.nothing if devices.isdisjoint(home) else receiver | self._receivers_on(home[:1])

    def _receivers_as_far_as(self, witness: Witness, home: tuple[str, ...]) -> Connections:
        """The receivers at the witness's distance: outside, on the sender's network, behind its routers, or further."""
        outside = self._space.receiver.equal_to(OUTSIDE)
        neighbours = self._receivers_on(home[:1])
        networks = tuple(device for router in home[1:] for device in self._cloud.linked_to(router))
        nearby = self._receivers_on((*home, *(device for device in networks if device not in self._topology.neutron.external_networks)))
        rings = (outside, neighbours, nearby - neighbours, ~(outside | nearby))
        return next(ring for ring in rings if ring & witness.connection)

    def _find_receivers(self, devices: tuple[str, ...]) -> Connections:
        ports = (port.id for device in devices for port in self._topology.device(device).ports.known if port.is_bound)
        return self._receivers([*ports, *filter(self._topology.routers.__contains__, devices)])

    def _find_members(self, chain: str | None) -> Connections:
        """The ports of the security group that a chain stands for, if any."""
        _role, group = self._topology.chain_owner(chain)
        return self._receivers(port.id for port in self._topology.neutron.ports_by_group.get(group, ()) if port.id in self._topology.ports)

    def _receivers(self, uuids: Iterable[str]) -> Connections:
        return self._space.union(map(self._space.receiver.equal_to, uuids))


def headers_in_scope(space: Space, found: LocatedEdit, witness: Connections, addresses: Sequence[AddressVariable]) -> Connections:
    """The addresses and services that an edit is about.

    NAT and replies change which field a rule tests. So each of its conditions is applied to the fields in which the witness meets it.
    """
    conditions = [condition for rule in found.applied for condition in _services_of(space, rule)]
    with suppress(MalformedAddress):
        conditions += [variable.within(Prefix(prefix)) for prefix in found.edit.prefixes for variable in addresses]
    scope = space.everything
    for condition in conditions:
        if not witness - condition:
            scope &= condition
    return scope


def _services_of(space: Space, rule: Rule) -> Iterator[Connections]:
    """A set for each protocol or port condition of a rule. Later fragments have no ports, so they meet any port condition."""
    condition = rule.condition
    if condition.protocol is not None:
        yield space.protocol.equal_to(condition.protocol)
    for bounds in filter(None, (condition.source_ports, condition.destination_ports)):
        yield space.server_port.within(port_range(bounds)) | ~space.with_ports


def _looks_at_sender(found: LocatedEdit) -> bool:
    """Whether the edited rule tests the sender's address, which in a reply is the destination."""
    if found.edit.rule is None or found.segment is None:
        return False
    condition = found.edit.rule.condition
    if found.segment.is_reply:
        return bool(condition.destination_group) or condition.destination not in _ANYWHERE
    return bool(condition.source_group) or condition.source not in _ANYWHERE
