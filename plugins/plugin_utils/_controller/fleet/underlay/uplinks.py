# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The interfaces that connect gateways to the outside."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from typing import Annotated

from ...network.ip import BGP_VTY_LINKS
from ..agent.bindings import Purposes, leads_off_host
from ..builders import fleet_fact, intermediate
from ..entry import Built, HostEntry, about
from ..hosts import Host
from ..index import Fleet
from ..majority import most_common


class Uplink(HostEntry, kw_only=True):
    """An interface that connects a gateway to the outside."""

    name: Annotated[str | None, "Name of the interface."] = None
    mtu: Annotated[int | None, "Its MTU, in bytes."] = None
    common_mtu: Annotated[int | None, "The most frequent MTU of the gateways' uplinks, in bytes."] = None
    uplinks: Annotated[int | None, "Uplinks with a known MTU (count)."] = None
    merging_links: Annotated[list[str] | None, "The uplink and its lower interfaces, where LRO is enabled."] = None


# Taps, the agent's tunnel and internal ports, and the links to BGP namespaces.
_NON_UPLINK_PREFIXES = ("tap", "tn", "midonet", "midorecirc", "metadata", *BGP_VTY_LINKS)


@intermediate("uplink_names")
def names_by_host(fleet: Fleet, purposes: Purposes) -> dict[str, list[str]]:
    """Return the names of each host's uplinks: the bound interfaces that connect the cloud to the outside.

    If NSDB's port bindings were not read, the uplinks are inferred from each host's datapath.

    Args:
        purposes: The purpose of each port binding, such as "uplink".
    """
    if not fleet.topology.bindings.was_read:
        return {host.name: _datapath_uplinks(host) for host in fleet.hosts}
    names: dict[str, list[str]] = {}
    for binding, purpose in purposes.items():
        if purpose == "uplink":
            names.setdefault(binding.host, []).append(binding.interface)
    return names


@intermediate("bound_links")
def build_bound_links(uplink_names: Mapping[str, list[str]], purposes: Purposes) -> dict[str, dict[str, str]]:
    """Return {host: {interface: "uplink" or "trunk"}} for the interfaces by which the virtual topology meets a physical network."""
    links = {host: dict.fromkeys(names, "uplink") for host, names in uplink_names.items()}
    for binding, purpose in purposes.items():
        if purpose == "trunk":
            links.setdefault(binding.host, {})[binding.interface] = purpose
    return links


def _datapath_uplinks(host: Host) -> list[str]:
    """Infer a host's uplinks without NSDB: the datapath ports that lead off the host and are neither taps nor MidoNet's own."""
    candidates = [name for name in host.datapath_port_names or () if not name.startswith(_NON_UPLINK_PREFIXES)]
    return sorted(name for name in candidates if host.link(name) and leads_off_host(host, name))


@fleet_fact("uplinks")
def build_uplinks(fleet: Fleet, uplink_names: Mapping[str, list[str]]) -> Built[Iterable[Uplink]]:
    """List the bound interfaces through which each gateway reaches the outside.

    A gateway whose uplinks are unknown has one entry with null values.
    """
    uplinks: list[Uplink] = []
    for gateway in fleet.in_group("gateway"):
        uplinks += _uplinks_of(fleet, gateway, uplink_names.get(gateway.name, []))
    mtus = [uplink.mtu for uplink in uplinks if uplink.mtu is not None]
    common_mtu = most_common(mtus)
    for uplink in uplinks:
        uplink.common_mtu = common_mtu
        uplink.uplinks = len(mtus)
    evidence = ["underlay.ip_link", "overlay.datapath", "underlay.link_settings"]
    return uplinks, about(evidence=evidence, shared=fleet.topology_evidence("topology.rest"))


def _uplinks_of(fleet: Fleet, gateway: Host, names: list[str]) -> Iterator[Uplink]:
    """Yield an entry for each of a gateway's uplinks, or one with only a reason if neither NSDB nor the datapath was read."""
    for name in sorted(set(names)):
        # Skip a bound interface that is missing from the host: it has no settings to compare.
        if not gateway.lacks_link(name):
            yield _build_uplink(gateway, name)
    if not fleet.topology.bindings.was_read and gateway.datapath_port_names is None:
        yield Uplink(host=gateway.name, reason=f"{fleet.topology.origin.reason}; {gateway.why_missing('datapath')}")


def _build_uplink(gateway: Host, name: str) -> Uplink:
    """Build an uplink's entry, with its MTU and the interfaces at or below it that have LRO enabled (`merging_links`).

    The caller adds the comparison with other gateways.
    """
    link = gateway.link(name)
    if link is None:
        return Uplink(host=gateway.name, name=name, reason=gateway.why_missing("links"))
    uplink = Uplink(host=gateway.name, name=name, mtu=link["mtu"])
    all_settings = gateway.facts["link_settings"]
    if all_settings is None:
        uplink.reason = gateway.why_missing("link_settings")
    elif gateway.is_complete("link_settings"):
        with_lro = {settings["name"] for settings in all_settings if settings["large_receive_offload"]}
        uplink.merging_links = sorted(_with_lower_links(gateway, name) & with_lro)
    return uplink


def _with_lower_links(host: Host, name: str) -> set[str]:
    """Return the names of an interface and of all devices below it, such as a VLAN's parent and a bond's members."""
    links = host.links or {}
    names = {name}
    pending = [name]
    while pending:
        upper_name = pending.pop()
        lower_names = {link["name"] for link in links.values() if link["master"] == upper_name}
        upper = host.link(upper_name)
        if upper and upper["parent"]:
            lower_names.add(upper["parent"])
        pending += lower_names - names
        names |= lower_names
    return names
