# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Something that hosts do for VMs elsewhere, and what becomes of it when they go down."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from typing import Literal

from msgspec import Struct

from ...fleet.index import Fleet
from ...model import Function, Vm
from ...texts.plain import hosts
from ...topology.explain import names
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
    is_only_for_users: bool = False
    is_partial: bool = True

    def effect_without(self, failed: set[str], has_cluster: bool | None) -> Effect:
        """Return what becomes of the duty when these hosts can no longer do it."""
        state, outcome = self._outcome_without(failed, has_cluster)
        text = f"{self.name} stops on {hosts(failed.intersection(self.hosts))}: {outcome}"
        return Effect(state, text, self.users, self.is_partial)

    def _outcome_without(self, failed: set[str], has_cluster: bool | None) -> tuple[EffectState, str]:
        spares, possible = set(self.spares) - failed, set(self.possible_spares) - failed
        can_move = has_cluster if self.needs_cluster else True
        if spares and can_move:
            return "interrupted", f"{hosts(spares)} can take over" + (f", and {self.handover}" if self.handover else "")
        if spares and can_move is None:
            return "unknown", "it is not known whether a cluster is left to move it"
        if possible and can_move is not False:
            return "unknown", f"it is not known whether {hosts(possible)} can take over"
        if self.doubt:
            return "unknown", self.doubt
        return "broken", "no cluster is left to move it" if spares or possible else "no working host is left to take over"


def host_name(fleet: Fleet, host_id: str | None) -> str:
    """Return a host's name in the inventory, or else in NSDB."""
    return fleet.name_by_host_id(host_id or "") or names.host(fleet.topology, host_id)
