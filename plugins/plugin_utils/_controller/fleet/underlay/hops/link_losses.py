# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Count the packets that an interface or a datapath's port lost between the two samples, without the drops that are no loss."""

from __future__ import annotations

from math import ceil, isclose
from typing import Annotated

from msgspec import Struct

from ......module_utils._host.underlay.links import Delta, Link
from ...hosts import Host


class Loss(Struct, frozen=True):
    """The packets that a hop lost and passed between the two samples, in both directions."""

    errors: Annotated[int, "Packets with errors (count)."]
    drops: Annotated[int, "Dropped packets (count)."]
    passed: Annotated[int, "Packets that were received or sent (count)."]


# The kernel counts a frame that no program wants as dropped. Spanning tree alone sends one every two seconds.
_STRAY_FRAMES_PER_S = 1


def count_loss(delta: Delta | None, strays: int = 0) -> Loss | None:
    """Add up the counters' increases, or return None if one is unknown. `strays` is the number of received drops that are no loss."""
    if delta is None or delta["error_ratio"] is None or delta["drop_ratio"] is None:
        return None
    return Loss(
        errors=(delta["rx_errors"] or 0) + (delta["tx_errors"] or 0),
        drops=max(0, (delta["rx_dropped"] or 0) - strays) + (delta["tx_dropped"] or 0),
        passed=(delta["rx_packets"] or 0) + (delta["tx_packets"] or 0),
    )


def count_strays(link: Link) -> int:
    """Return how many of a link's received drops may be the switches' own protocols, which are multicast. Not every driver counts that.

    A frame that the card has missed is never one of them, because the kernel has not seen it.
    """
    delta = link["delta"]
    if delta is None:
        return 0
    dropped_by_kernel = (delta["rx_dropped"] or 0) - (delta["rx_missed"] or 0)
    return min(dropped_by_kernel, max(ceil(delta["seconds"] * _STRAY_FRAMES_PER_S), delta["rx_multicast"] or 0))


def without_standby_drops(host: Host, link: Link) -> Link:
    """Return the link with its drop counters reduced by the packets that its standby members discarded.

    The standby members of a bond or team discard incoming packets by design, so these drops are not a fault. Other kinds of link are
    returned unchanged.
    """
    delta = link["delta"]
    if link["kind"] not in ("bond", "team") or not delta or not delta["rx_dropped"]:
        return link
    discarded = sum(member["rx_dropped"] or 0 for member in _standby_deltas(host, link))
    rx_dropped = max(0, delta["rx_dropped"] - discarded)
    dropped = rx_dropped + (delta["tx_dropped"] or 0)
    delivered = (delta["rx_packets"] or 0) + (delta["tx_packets"] or 0)
    delta = delta.copy()
    delta["rx_dropped"] = rx_dropped
    delta["drop_ratio"] = dropped / max(1, dropped + delivered)
    return {**link, "delta": delta}


def _standby_deltas(host: Host, aggregate: Link) -> list[Delta]:
    """Return the counter deltas of the standby members of a bond or team.

    An active-backup bond names its active member, so all others are on standby. Otherwise a member counts as standby if it discards
    everything that it receives, provided that some other member does not.
    """
    members = {name: link["delta"] for name, link in host.all_links.items() if link["master"] == aggregate["name"] and link["delta"]}
    bond = next((bond for bond in host.facts["bonds"] or () if bond["name"] == aggregate["name"]), None)
    if bond and not bond["active"]:  # all members carry traffic
        return []
    if bond and "active-backup" in (bond["mode"] or ""):
        return [delta for name, delta in members.items() if name != bond["active"]]
    standby = list(filter(_discards_everything, members.values()))
    return standby if len(standby) < len(members) else []


def _discards_everything(delta: Delta) -> bool:
    """Return whether an interface dropped as many incoming packets as it received, to within 10 %."""
    return isclose(delta["rx_dropped"] or 0, delta["rx_packets"] or 0, rel_tol=0.1)
