# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Something that hosts do for VMs elsewhere, and what becomes of it when they go down."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from typing import Literal

from msgspec import Struct

from ...fleet.index import Fleet
from ...grouping import group_by
from ...model import Function, Vm
from ...texts.plain import hosts
from ...topology.explain import names
from .fitness import Paths
from .outage import Service

type EffectState = Literal["broken", "degraded", "unknown", "interrupted"]
type Users = Mapping[Function, Sequence[Vm]]


class Effect(Struct, frozen=True):
    """One consequence of an outage. Only "interrupted" passes by itself.

    Attributes:
        users: The functions that it concerns, each with the VMs that use it.
        is_partial: The VMs lose only some destinations.
    """

    state: EffectState
    text: str
    users: Users
    is_partial: bool = False


class Duty(Struct, frozen=True, kw_only=True):
    """A job that some hosts do for the cloud, such as carrying an uplink or running a VPN.

    Attributes:
        name: A singular noun phrase, such as "the VPN on router edge".
        hosts: The hosts that do it, or may do it.
        spares: The hosts that are known to be able to do it.
        possible_spares: The hosts of which that is not known.
        service: What a host needs for it. All but "host" need the agent too.
        handover: What users notice when a spare takes over, as a clause; empty if nothing.
        needs_cluster: Only a running cluster, which is the API server, can hand it over.
        doubt: Why the cost of losing it is not known; empty if it is.
        caveat: Why the possible spares are not certain, if that is no fault of theirs.
        lack: What to say if there is no spare.
        is_only_for_users: It is not missed if all its users are down too.
        is_partial: Without it, its users lose only some destinations.
    """

    name: str
    users: Users
    hosts: Collection[str]
    spares: Collection[str] = ()
    possible_spares: Collection[str] = ()
    service: Service = "agent"
    handover: str = ""
    needs_cluster: bool = False
    doubt: str = ""
    caveat: str = ""
    lack: str = "no working host is left to take over"
    is_only_for_users: bool = False
    is_partial: bool = True

    def effects_without(self, failed: set[str], has_cluster: bool | None, paths: Paths) -> Iterator[Effect]:
        """Yield what becomes of the duty when these hosts can no longer do it."""
        state, outcome = self._outcome_without(failed, has_cluster)
        stop = f"{self.name} stops on {hosts(failed.intersection(self.hosts))}"
        yield Effect(state, f"{stop}: {outcome}", self.users, self.is_partial)
        if state != "interrupted" or not paths:
            return
        spares = set(self.spares) - failed
        places = {vm.host for vms in self.users.values() for vm in vms}
        for reaches, stranded in group_by(sorted(places), lambda place: _reaches(place, spares, paths)).items():
            if not reaches:
                users = {function: some for function, vms in self.users.items() if (some := [vm for vm in vms if vm.host in stranded])}
                text = f"{stop}, and the tunnel from {hosts(stranded)} to {hosts(spares)} {'may be' if reaches is None else 'is'} broken"
                yield Effect("unknown" if reaches is None else "broken", text, users, self.is_partial)

    def _outcome_without(self, failed: set[str], has_cluster: bool | None) -> tuple[EffectState, str]:
        spares, possible = set(self.spares) - failed, set(self.possible_spares) - failed
        can_move = has_cluster if self.needs_cluster else True
        if spares and can_move:
            return "interrupted", f"{hosts(spares)} can take over" + (f", and {self.handover}" if self.handover else "")
        if spares and can_move is None:
            return "unknown", "it is not known whether a cluster is left to move it"
        if possible and can_move is not False:
            return "unknown", f"it is not known whether {hosts(possible)} can take over" + (self.caveat and f", because {self.caveat}")
        if self.doubt:
            return "unknown", self.doubt
        return "broken", "no cluster is left to move it" if spares or possible else self.lack


def _reaches(host: str, spares: set[str], paths: Paths) -> bool | None:
    return any_known(paths.get(frozenset((host, spare)), True) for spare in spares)


def any_known(states: Iterable[bool | None]) -> bool | None:
    """Return whether any state is True, or None if that depends on those which are not known."""
    distinct = set(states)
    return True in distinct or (None if None in distinct else False)


def host_name(fleet: Fleet, host_id: str | None) -> str:
    """Return a host's name in the inventory, or else in NSDB."""
    return fleet.name_by_host_id(host_id or "") or names.host(fleet.topology, host_id)
