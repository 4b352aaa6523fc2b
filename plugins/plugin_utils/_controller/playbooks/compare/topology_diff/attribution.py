# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Attribute changed connections to the topology edits that caused them.

One example connection, the witness, is simulated to find its edit. That edit is taken to explain every changed connection that it can
affect: its scope. The remainder gets another witness. The number of simulations therefore grows with the senders and edits, and not with
the pairs of VMs. A scope only determines which cause is shown; every changed connection ends up with a cause.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress
from functools import cache

from msgspec import Struct
from msgspec.structs import replace

from ....network.ip import MalformedAddress
from ....topology.edits import Edit, LocatedEdit
from ....topology.model import Rule
from ....topology.progress import tracked
from ....topology.simulation.conditions import port_range
from ....topology.simulation.value_sets import Prefix
from ....topology.symbolic import OUTSIDE, Connections, Space
from ....topology.symbolic.sets import AddressVariable
from ....topology.witness import Cause, Sender, Witness, WitnessSimulator, pick_witness

# Marks a difference between the symbolic sets that the packet simulator does not confirm.
CONTRADICTED = Edit("", "the simulator sees no difference")
_ANYWHERE = (None, "0.0.0.0/0")


class AttributedPart(Struct, frozen=True):
    """The connections, labelled with their receivers, that one cause has changed for each of `senders`."""

    cause: Cause
    senders: Sequence[Sender]
    connections: Connections


class _Scope(Struct, frozen=True):
    """The connections that a cause can explain.

    Attributes:
        is_for_any_sender: Whether the cause also holds for other senders, because the edit is near the receiver and ignores who sends.
    """

    cause: Cause
    connections: Connections
    is_for_any_sender: bool


class Attribution:
    """The search for the edits behind either all lost connections or all gained connections."""

    def __init__(self, simulator: WitnessSimulator) -> None:
        self._simulator = simulator
        self._cloud = simulator.passing
        self._topology = simulator.passing.topology
        self._space = simulator.passing.space
        self._scopes_for_any_sender: list[_Scope] = []
        self._connections_to_devices = cache(self._find_connections_to_devices)
        self._connections_to_group_of_chain = cache(self._find_connections_to_group)

    def parts(self, difference: Connections, senders: Sequence[Sender]) -> Iterator[AttributedPart]:
        """Split a set of changed connections into parts that have one cause each.

        Each iteration simulates one unexplained connection, and attributes to its edit all connections that the edit can affect. A cause
        that does not depend on the sender is reused for the remaining senders and in later calls. If the simulator sees no difference, the
        part's edit is CONTRADICTED.

        Args:
            difference: The connections that changed for every one of `senders`, labelled with their receivers.
        """
        for scope in self._scopes_for_any_sender:
            if part := difference & scope.connections:
                yield AttributedPart(scope.cause, senders, part)
                difference -= part
        for index, sender in enumerate(tracked(senders, "explaining the changes of VMs")):
            unexplained = difference
            while unexplained:
                scope = self._scope_of(sender, pick_witness(self._space, unexplained))
                part = unexplained & scope.connections
                unexplained -= part
                yield AttributedPart(scope.cause, senders[index:] if scope.is_for_any_sender else [sender], part)
                if scope.is_for_any_sender:
                    self._scopes_for_any_sender.append(replace(scope, connections=part))
                    difference -= part

    def _scope_of(self, sender: Sender, witness: Witness) -> _Scope:
        """Find the edit that changed an example connection, and generalise to all receivers and headers that the edit can affect.

        An edit near the receiver covers the receivers behind it. Any other edit covers all receivers if the sender is outside the cloud,
        and otherwise the receivers that are as far from the sending VM as the example's.
        """
        space = self._space
        space.collect_garbage()
        located = self._simulator.locate_edit(sender, witness) or LocatedEdit(CONTRADICTED)
        cause = self._simulator.cause(located.edit, sender.passing, witness)
        if sender.passing is None:  # the outside
            receivers = self._receivers_behind(located, witness, sender_devices=()) or space.everything
            return _Scope(
                cause,
                receivers & headers_in_scope(space, located, witness.connection, [space.client, space.server]),
                is_for_any_sender=False,
            )
        sender_devices = self._cloud.local_devices(sender.passing.port_id)
        behind_edit = self._receivers_behind(located, witness, sender_devices)
        receivers = behind_edit or self._receivers_as_far_as(witness, sender_devices)
        is_for_any_sender = bool(behind_edit) and not _tests_sender_address(located)
        return _Scope(cause, receivers & headers_in_scope(space, located, witness.connection, [space.server]), is_for_any_sender)

    def _receivers_behind(self, located: LocatedEdit, witness: Witness, sender_devices: Sequence[str]) -> Connections:
        """Return the connections to all receivers that an edit affects, if it is near the example's receiver; else the empty set.

        Args:
            witness: The example connection on whose path the edit was found.
            sender_devices: The UUIDs of the sender's network and routers.
        """
        segment, edit = located.segment, located.edit
        if segment is None or witness.receiver == OUTSIDE:
            return self._space.nothing
        receiver = self._space.receiver.equal_to(witness.receiver)
        if segment.port == witness.receiver:
            # The edit is at the receiver's port; a security group's rule affects all its members.
            return receiver | self._connections_to_group_of_chain(edit.rule.chain_id if edit.rule else None)
        if segment.device in sender_devices:  # near the sender
            return self._space.nothing
        if witness.example.server in edit.prefixes:  # specific to the target address, such as a floating IP
            return receiver
        port = self._topology.ports.get(segment.port or "")
        devices = {segment.device, port.peer.device_id} if port and port.peer else {segment.device}
        receiver_devices = self._cloud.local_devices(witness.receiver)
        if devices.isdisjoint(receiver_devices):
            return self._space.nothing
        # The edit is on the receiver's network or router, so it affects the whole network.
        return receiver | self._connections_to_devices(receiver_devices[:1])

    def _receivers_as_far_as(self, witness: Witness, sender_devices: tuple[str, ...]) -> Connections:
        """Return the connections to all receivers that are as far from the sender as the example connection's receiver.

        There are four distances: outside the cloud, on the sender's network, behind the sender's routers, and elsewhere in the cloud.

        Args:
            sender_devices: The UUID of the sender's network, followed by the UUIDs of its routers.
        """
        outside = self._space.receiver.equal_to(OUTSIDE)
        neighbours = self._connections_to_devices(sender_devices[:1])
        networks = tuple(device for router in sender_devices[1:] for device in self._cloud.linked_to(router))
        nearby = self._connections_to_devices(
            (*sender_devices, *(device for device in networks if device not in self._topology.neutron.external_networks))
        )
        distances = (outside, neighbours, nearby - neighbours, ~(outside | nearby))
        return next(receivers for receivers in distances if receivers & witness.connection)

    def _find_connections_to_devices(self, devices: tuple[str, ...]) -> Connections:
        """Return the connections that are received by a bound port of these devices, or by a router among them."""
        ports = (port.id for device in devices for port in self._topology.device(device).ports.known if port.is_bound)
        routers = (device for device in devices if device in self._topology.routers)
        return self._received_by([*ports, *routers])

    def _find_connections_to_group(self, chain: str | None) -> Connections:
        """Return the connections to the members of the security group that owns a chain. The set is empty for other chains."""
        _role, group = self._topology.chain_owner(chain)
        return self._received_by(
            port.id for port in self._topology.neutron.ports_by_group.get(group, ()) if port.id in self._topology.ports
        )

    def _received_by(self, uuids: Iterable[str]) -> Connections:
        """Return the connections that are received by any of these ports or routers."""
        return self._space.union(map(self._space.receiver.equal_to, uuids))


def headers_in_scope(space: Space, located: LocatedEdit, witness: Connections, addresses: Sequence[AddressVariable]) -> Connections:
    """Return the connections whose addresses and service an edit can affect.

    The candidate conditions are the edit's prefixes, and the protocols and ports of the rules that matched where it was found. NAT and
    replies change which field a rule tests, so a condition is only applied to the fields in which the example satisfies it.

    Args:
        witness: The example connection that led to the edit, as a set.
        addresses: The address fields in which to try the edit's prefixes.
    """
    conditions = [condition for rule in located.matched_rules for condition in _service_conditions(space, rule)]
    with suppress(MalformedAddress):
        conditions += [variable.within(Prefix(prefix)) for prefix in located.edit.prefixes for variable in addresses]
    scope = space.everything
    for condition in conditions:
        if not witness - condition:  # the example satisfies the condition
            scope &= condition
    return scope


def _service_conditions(space: Space, rule: Rule) -> Iterator[Connections]:
    """Yield the set of matching connections for each protocol or port condition of a rule.

    Non-first fragments have no ports, so they satisfy any port condition.
    """
    condition = rule.condition
    if condition.protocol is not None:
        yield space.protocol.equal_to(condition.protocol)
    for bounds in filter(None, (condition.source_ports, condition.destination_ports)):
        yield space.server_port.within(port_range(bounds)) | ~space.with_ports


def _tests_sender_address(located: LocatedEdit) -> bool:
    """Return whether the edit involves a rule that tests the sender's address, which in a reply is the destination address."""
    if located.edit.rule is None or located.segment is None:
        return False
    condition = located.edit.rule.condition
    if located.segment.is_reply:
        return bool(condition.destination_group) or condition.destination not in _ANYWHERE
    return bool(condition.source_group) or condition.source not in _ANYWHERE
