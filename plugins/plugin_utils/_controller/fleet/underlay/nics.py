# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The network cards below the interfaces in use, each compared with the rest of the fleet."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Mapping
from typing import Annotated

from .....module_utils._host.underlay.kernel_log import Event
from ..builders import fleet_fact
from ..entry import Built, HostEntry, about
from ..hosts import Host
from ..index import Fleet
from ..majority import most_common
from .links import LinkUses


class Nic(HostEntry, kw_only=True):
    """A network card that carries the cloud's traffic, directly or below a VLAN, bond or bridge."""

    name: Annotated[str | None, "Name of the interface."] = None
    used_for: Annotated[list[str] | None, "What it, or the bond or VLAN on top of it, carries."] = None
    is_member: Annotated[bool | None, "It belongs to a bond or bridge."] = None
    reports_speed: Annotated[bool | None, "It has a link and reports a speed, which virtual cards do not."] = None
    speed_mbps: Annotated[int | None, "Its speed, in megabits per second."] = None
    common_speed_mbps: Annotated[int | None, "The speed of most cards with the same use, in megabits per second."] = None
    half_duplex: Annotated[bool | None, "It runs at half duplex."] = None
    carrier_changes: Annotated[int | None, "How often it lost or regained its carrier between the two samples (count)."] = None
    logged_losses: Annotated[int | None, "Losses of its link in the kernel's log within the last hour (count)."] = None
    just_lost: Annotated[bool | None, "The last of them was within two minutes."] = None


_JUST_NOW_S = 120
# A card's main use is the first in this list that applies. Speeds are compared among cards with the same main use.
_USES = ("uplink", "tunnel", "zookeeper", "cassandra", "default_route", "trunk")


@fleet_fact("cards")
def build_cards(fleet: Fleet, link_uses: Mapping[str, LinkUses]) -> Built[Iterable[Nic]]:
    """List the network cards at the bottom of the interfaces in use, with their speed, duplex mode and link losses."""
    nics: list[Nic] = []
    by_main_use: dict[str, list[Nic]] = defaultdict(list)
    for host in fleet.hosts:
        if host.links is None:
            nics.append(Nic(host=host.name, reason=host.why_missing("links")))
        for name, uses in _lowest_links(host, link_uses.get(host.name, {})).items():
            nic = _build_nic(host, name, uses)
            nics.append(nic)
            main_use = min(uses, key=_USES.index)
            by_main_use[main_use].append(nic)
    for comparable in by_main_use.values():
        common_speed = most_common(nic.speed_mbps for nic in comparable if nic.speed_mbps)
        for nic in comparable:
            nic.common_speed_mbps = common_speed
    return nics, about(evidence=["underlay.link_settings", "underlay.activity", "underlay.kernel_log"])


def _lowest_links(host: Host, link_uses: LinkUses) -> dict[str, set[str]]:
    """Follow each interface in use down through its VLANs, bonds and bridges to the network cards.

    Returns:
        For each card's name, the purposes of the card and of all interfaces above it.
    """
    lower_links = _lower_links(host)
    lowest: dict[str, set[str]] = defaultdict(set)
    for top, uses in link_uses.items():
        queue = [top]
        for name in queue:
            if name in lower_links:
                queue.extend(lower for lower in lower_links[name] if lower not in queue)
            else:
                lowest[name].update(uses)
    return lowest


def _lower_links(host: Host) -> dict[str, list[str]]:
    """Map each interface's name to the interfaces directly below it: its members or its parent.

    Veth devices are left out, because they lead to VMs and containers rather than to a network card.
    """
    lower_links: dict[str, list[str]] = {}
    for name, link in (host.links or {}).items():
        if link["kind"] == "veth":
            continue
        if link["master"]:
            lower_links.setdefault(link["master"], []).append(name)
        if link["parent"]:
            lower_links.setdefault(name, []).append(link["parent"])
    return lower_links


def _build_nic(host: Host, name: str, uses: set[str]) -> Nic:
    """Build a network card's entry from its ethtool settings, its carrier counter and the kernel log.

    `uses` holds the card's purposes, such as "tunnel". If data is missing, the entry's `reason` explains why.
    """
    link = host.link(name)
    settings = next((card for card in host.facts["link_settings"] or () if card["name"] == name), None)
    carrier_changes = _carrier_changes(host, name)
    losses = _link_losses(host, name)
    nic = Nic(
        host=host.name,
        name=name,
        used_for=sorted(uses),
        is_member=bool(link["master"]) if link else None,
        carrier_changes=carrier_changes,
        logged_losses=sum(loss["last_hour"] for loss in losses),
        just_lost=any(loss["age_s"] is not None and loss["age_s"] <= _JUST_NOW_S for loss in losses),
    )
    if settings is not None:
        nic.reports_speed = bool(settings["speed_mbps"]) and settings["link_detected"] is not False
        nic.speed_mbps = settings["speed_mbps"]
        nic.half_duplex = str(settings["duplex"]).lower() == "half"
    elif host.lists_all("link_settings"):
        nic.reports_speed = nic.half_duplex = False  # ethtool only lists physical interfaces
    else:
        nic.reason = host.why_missing("link_settings")
    if carrier_changes is None:
        nic.reason = host.why_missing("stack")
    return nic


def _carrier_changes(host: Host, name: str) -> int | None:
    """Return how often an interface lost or regained its carrier between the two samples, or None if that is unknown."""
    for changes in host.stack["carrier_changes"] or ():
        if changes["link"] == name and changes["delta"]:
            return changes["delta"]
    return 0 if host.collection_state("stack") == "known" else None


def _link_losses(host: Host, name: str) -> list[Event]:
    """Return the interface's "link down" events in the kernel log, or an empty list if the log was not read."""
    log = host.facts["kernel_log"]
    if log is None:
        return []
    return [event for event in log["events"] if event["signature"] == "link_down" and event["subject"] == name]
