# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Check link aggregates: Linux bonds, teams, and the NICs attached to Open vSwitch.

Each member's own carrier is examined, because a bond without link monitoring reports a dead member as up.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from typing import Annotated

from .....module_utils._host.underlay.bonds import Bond
from .....module_utils._host.underlay.links import Link
from ..builders import fleet_fact
from ..entry import Built, HostEntry, about
from ..hosts import Host
from ..index import Fleet
from .links import LinkUses


class LinkAggregate(HostEntry, kw_only=True):
    """A bond, a team or the NICs of Open vSwitch, with the state of the members."""

    name: Annotated[str | None, "The bond or team; ovs-system for the cards of Open vSwitch."] = None
    up: Annotated[bool | None, "It has a link."] = None
    used_for: Annotated[list[str] | None, "What it, or an interface on top of it, carries."] = None
    down_members: Annotated[list[str] | None, "Members without a link."] = None
    live_members: Annotated[int | None, "Members with a link (count)."] = None
    dead_senders: Annotated[list[str] | None, "Members without a carrier over which the bond still sends."] = None
    min_links: Annotated[int | None, "The bond is down while fewer members than this have a link (count)."] = None
    failures: Annotated[int | None, "Link failures of its members since they joined (count)."] = None
    new_failures: Annotated[int | None, "Those between the two samples (count); null with only one."] = None
    uptime_s: Annotated[float | None, "Seconds since the host booted."] = None


_OPEN_VSWITCH = "ovs-system"


@fleet_fact("bundles")
def build_bundles(fleet: Fleet, link_uses: Mapping[str, LinkUses]) -> Built[Iterable[LinkAggregate]]:
    """List each host's bonds, teams and Open vSwitch NICs, with an entry of null values for a host whose bonds are unknown."""
    aggregates: list[LinkAggregate] = []
    for host in fleet.hosts:
        aggregates += _aggregates_of(host, link_uses.get(host.name, {}))
    return aggregates, about(evidence=["underlay.resources", "underlay.ip_link"])


def _aggregates_of(host: Host, link_uses: LinkUses) -> Iterator[LinkAggregate]:
    """Yield an entry for each bond and team on a host, and one for Open vSwitch's NICs if the cloud uses them.

    Args:
        link_uses: What each of the host's interfaces carries, such as tunnels.
    """
    if host.facts["bonds"] is None:
        yield LinkAggregate(host=host.name, reason=host.why_missing("bonds"))
    bonds = {bond["name"]: bond for bond in host.facts["bonds"] or ()}
    members_by_master = _members_by_master(host)
    for name in sorted(bonds.keys() | members_by_master.keys()):
        members = members_by_master.get(name, [])
        aggregate = _aggregate_entry(host, name, members, _uses_above(host, name, link_uses))
        if name in bonds:
            _add_bond_status(aggregate, bonds[name], host)
        if name != _OPEN_VSWITCH or aggregate.used_for:
            yield aggregate


def _members_by_master(host: Host) -> dict[str, list[Link]]:
    """Map each bond or team to its member interfaces, and "ovs-system" to the physical NICs attached to Open vSwitch."""
    links = host.links or {}
    members: dict[str, list[Link]] = {}
    for link in links.values():
        master = links.get(link["master"] or "")
        if master is None:
            continue
        is_ovs_nic = master["name"] == _OPEN_VSWITCH and link["kind"] == "ether"
        if is_ovs_nic or master["kind"] in ("bond", "team"):
            members.setdefault(master["name"], []).append(link)
    return members


def _uses_above(host: Host, name: str, link_uses: LinkUses) -> list[str]:
    """Return what a link aggregate carries, such as "tunnel", including the uses of its VLANs and of the bridges on top.

    For "ovs-system", these are the uses of all Open vSwitch interfaces.
    """
    links = host.links or {}
    if name == _OPEN_VSWITCH:
        upper_links = [link["name"] for link in links.values() if link["kind"] == "openvswitch"]
    else:
        stacked = [link for link in links.values() if name in (link["name"], link["parent"])]
        upper_links = [name, *(link["master"] or "" for link in stacked)]
    return sorted({use for upper in upper_links for use in link_uses.get(upper, ())})


def _aggregate_entry(host: Host, name: str, members: list[Link], used_for: list[str]) -> LinkAggregate:
    """Build a link aggregate's entry from its members' carriers alone, with neutral values in the fields that only bonds have."""
    down_members = [member["name"] for member in members if not member["carrier"]]
    live_members = len(members) - len(down_members)
    return LinkAggregate(
        host=host.name,
        name=name,
        up=live_members > 0,
        used_for=used_for,
        down_members=down_members,
        live_members=live_members,
        dead_senders=[],
        min_links=0,
        failures=0,
        new_failures=0,
        uptime_s=host.info["uptime_s"],
    )


def _add_bond_status(aggregate: LinkAggregate, bond: Bond, host: Host) -> None:
    """Merge the bonding driver's status into an entry that was built from the members' carriers.

    A member that has no carrier, but that the driver considers up and still sends on, is listed in dead_senders. In active-backup mode only
    the active member sends.
    """
    members = [member["name"] for member in bond["members"]]
    without_carrier = set(aggregate.down_members or ())
    unnoticed_down = without_carrier.difference(bond["down_members"])
    down_members = without_carrier.union(bond["down_members"])
    senders = [bond["active"]] if "active-backup" in (bond["mode"] or "") else members
    aggregate.up = bond["up"]
    aggregate.down_members = sorted(down_members)
    aggregate.live_members = len(set(members) - down_members)
    aggregate.dead_senders = sorted(unnoticed_down.intersection(senders))
    aggregate.min_links = bond["min_links"] or 0
    aggregate.failures = sum(member["failures"] or 0 for member in bond["members"])
    deltas = [counter["delta"] for counter in host.stack["member_failures"] or () if counter["link"] in members]
    known_deltas = [delta for delta in deltas if delta is not None]
    aggregate.new_failures = sum(known_deltas) if known_deltas else None
