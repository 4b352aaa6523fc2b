# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Tell which expectations an outage breaks, from what the VMs at their ends would lose. One that forbids a connection cannot break."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import Literal, TypedDict

from msgspec import Struct

from ...expectations.ends import End, Ends
from ...expectations.file import Expectation, terms
from ...expectations.undecided import Undecided
from ...record.diagnosis import NotChecked
from ...topology.model import Topology
from .duty import Effect
from .prediction import Prediction

type ExpectationState = Literal["broken", "unknown", "own_vms"]


_NOT_FOR_CONNECTIONS = ("changes", "metadata")


class ExpectationEntry(TypedDict):
    """An expectation that would not hold. With "own_vms", only the connections of VMs on the named hosts break it."""

    name: str
    state: ExpectationState


class Required(Struct, frozen=True):
    """The ends of the connections that must work.

    Attributes:
        ports: The UUIDs of the VMs' ports at either end.
        beyond: Those of them whose other end has external hosts.
        has_address: A destination is an address that no VM has, such as a VIP.
        has_external: An end has external hosts.
    """

    name: str
    ports: set[str]
    beyond: set[str]
    has_address: bool
    has_external: bool


def resolve(topology: Topology, expectations: Sequence[Expectation]) -> tuple[list[Required], list[NotChecked]]:
    """Find the ends of each expectation that requires connections, and the reasons why those of others are not known."""
    wanted = [expectation for expectation in expectations if expectation.must_reach]
    if not wanted or not topology.ports.was_read:
        return [], []
    ends = Ends(topology)
    required, gaps = [], []
    for expectation in wanted:
        try:
            sources = ends.resolve(terms(expectation.from_), terms(expectation.except_from))
            required.append(_required(expectation, sources, ends.resolve(terms(expectation.to), terms(expectation.except_to))))
        except Undecided as gap:
            gaps.append(NotChecked(text=f'expectation "{expectation.name}": {gap}', hosts=[], fix=gap.fix))
    return required, gaps


def broken_by(prediction: Prediction, required: Sequence[Required], has_members: bool) -> Iterator[ExpectationEntry]:
    """Yield the expectations that would or might not hold. With `has_members`, a load balancer loses some."""
    own = {vm.port for vm in prediction.own_vms}
    for one in required:
        states = {_state_under(effect, one) for effect in prediction.effects if effect.state in ("broken", "unknown")}
        if "broken" in states:
            yield {"name": one.name, "state": "broken"}
        elif "unknown" in states or (one.has_address and has_members):
            yield {"name": one.name, "state": "unknown"}
        elif own & one.ports:
            yield {"name": one.name, "state": "own_vms"}


def _required(expectation: Expectation, sources: End, destinations: End) -> Required:
    beyond = {port for end, other in ((sources, destinations), (destinations, sources)) if other.external for port in end.port_ids}
    has_address = any(port["kind"] != "vm" for member in destinations.members for port in member)
    has_external = bool(sources.external or destinations.external)
    return Required(expectation.name, sources.port_ids | destinations.port_ids, beyond, has_address, has_external)


def _ports_of(effect: Effect) -> Iterator[str]:
    return (vm.port for function, vms in effect.users.items() if function not in _NOT_FOR_CONNECTIONS for vm in vms)


def _state_under(effect: Effect, required: Required) -> ExpectationState | None:
    """Return what one effect does to an expectation, or None if it is unaffected."""
    is_cut_off = "tunnels" in effect.users or "dhcp" in effect.users  # only an agent's failure takes these
    concerned = required.ports if is_cut_off or effect.is_partial else required.beyond
    if concerned.isdisjoint(_ports_of(effect)):
        may_lose_address = is_cut_off or (required.has_external and "outside" in effect.users)
        return "unknown" if required.has_address and may_lose_address else None
    if effect.state == "broken" and not effect.is_partial:
        return "broken"
    is_beyond_vms = required.has_external or required.has_address
    return "unknown" if is_beyond_vms or effect.state == "unknown" else None
