# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The members of a redundant group that a run did not ask, and that no other member vouches for."""

from __future__ import annotations

from collections.abc import Sequence

from ..topology.explain import names
from .cassandra.ring import build_ring
from .index import Fleet
from .zookeeper.ensemble import build_ensemble, build_ensemble_states


def unvouched(fleet: Fleet, group: str, left_out: Sequence[str]) -> Sequence[str]:
    """left_out: the group's hosts in the inventory that were not asked. The cloud itself may know of further members."""
    if group == "zookeeper":
        return [] if _all_voters_serve(fleet) else left_out
    if group == "cassandra":
        return _not_up_in_ring(fleet, left_out)
    if group == "gateway":
        # NSDB cannot vouch for a gateway, because it does not show what the gateway announces.
        return left_out or _other_gateways(fleet)
    return left_out


def _all_voters_serve(fleet: Fleet) -> bool:
    states, _about = build_ensemble_states(fleet)
    ensemble, _about = build_ensemble(fleet, states)
    if ensemble is None or ensemble.alone or ensemble.voters < 2:
        return False
    with_leader = 1 + (ensemble.followers_synced or 0)
    return max(ensemble.serving_count, with_leader) >= ensemble.voters


def _not_up_in_ring(fleet: Fleet, left_out: Sequence[str]) -> Sequence[str]:
    """The address of a host that was not asked is unknown, so the ring vouches for all of them or for none."""
    nodes, _about = build_ring(fleet)
    ring = list(nodes)
    if len(ring) < len(fleet.in_group("cassandra")) + len(left_out):
        return left_out
    unasked = [node for node in ring if not node.host]
    not_up = [node.key for node in unasked if node.down_views or not node.up_views or not node.normal]
    if not not_up:
        return []
    return left_out or not_up


def _other_gateways(fleet: Fleet) -> list[str]:
    """The hosts outside the run that share a router's uplinks with a host of the run."""
    topology = fleet.topology
    others: set[str] = set()
    for uplinks in topology.uplinks.values():
        host_ids = {str(uplink.host_id) for uplink in uplinks}
        if host_ids & fleet.by_id.keys():
            others |= host_ids - fleet.by_id.keys()
    return sorted(names.host(topology, host_id) for host_id in others)
