# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Where each virtual port's tap really is, compared with its binding in NSDB."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from typing import Annotated, TypedDict

from .....module_utils._host.facts.links import Link
from .....module_utils._host.facts.topology import Port
from ..entry import HostEntry
from ..hosts import Entry, Fleet, Host, Lists, about


class Tap(HostEntry):
    interface: Annotated[str | None, "Name of the tap."]
    key: Annotated[str | None, "UUID of its virtual port."]
    carrier: Annotated[bool | None, "A VM is attached to it here."]
    bound: Annotated[bool | None, "NSDB has the port bound to some host."]
    bound_here: Annotated[bool | None, "NSDB has the port bound to this host."]
    bound_host: Annotated[str | None, "The host that NSDB has the port bound to; its UUID when it is none of the inventory; null: to none."]
    works_there: Annotated[bool | None, "That host also has the tap, with a VM attached."]


class VmPort(HostEntry):
    interface: Annotated[str, "Name of the interface that the port is bound to."]
    key: Annotated[str, "UUID of the virtual port."]
    admin_up: Annotated[bool | None, "The port is administratively up. One that is down stays active."]
    attached: Annotated[bool | None, "A VM is attached to the interface; only for a port that is down."]
    network: Annotated[str | None, "Name of its network, else the network's UUID."]
    vm: Annotated[str | None, "The VM's addresses in Neutron, else the MAC address that its tap implies; only for a port that is down."]
    in_neutron: Annotated[bool, "The port belongs to a Neutron port."]


class TapFacts(TypedDict):
    taps: Annotated[
        list[Tap] | None,
        "The taps of known virtual ports, each on the host where it is; one entry with null leaves for an agent host that did not"
        " tell its interfaces; null when the API returned nothing.",
    ]
    vm_ports: Annotated[
        list[VmPort] | None,
        "Bridge ports that are bound to hosts of the inventory; null when the REST API did not list ports.",
    ]


_NAME_LENGTH = 11  # of a port's id, in the name that Nova gives its tap
_Bound = dict[str, list[tuple[str, str]]]


def build(fleet: Fleet) -> Lists:
    state = "known" if fleet.topology["bindings"] is not None else "unknown"
    shared = [*fleet.shared("overlay.bindings"), *fleet.shared("topology.rest")]
    taps = _taps(fleet) if state == "known" else None
    return {
        "taps": (taps, about(state, fleet.topology_reason, ("underlay.ip_link",), shared)),
        "vm_ports": _vm_ports(fleet),
    }


def _vm_ports(fleet: Fleet) -> tuple[Iterator[VmPort] | None, Entry]:
    ports, shared = fleet.topology["all_ports"], fleet.shared("topology.rest")
    if ports is None:
        return None, about("unknown", fleet.topology_reason or "the REST API did not list ports", (), shared)
    return _bound_bridge_ports(fleet, ports), about("known", "", ("underlay.ip_link",), shared)


def _bound_bridge_ports(fleet: Fleet, ports: Iterable[Port]) -> Iterator[VmPort]:
    networks = {bridge["id"]: bridge["name"] for bridge in fleet.topology["bridges"] or ()}
    neutron = fleet.topology["neutron"] or fleet.topology["neutron_copy"]
    addresses = {port["id"]: port["addresses"] for port in (neutron and neutron["ports"]) or ()}
    for port in ports:
        host = fleet.by_name.get(fleet.member(port["host_id"] or ""))
        if port["kind"] != "bridge" or host is None or not port["interface"]:
            continue
        # Looking at the host is dear in a large fleet, and matters only for the few ports that are down.
        is_down = port["admin_up"] is False
        attached = _works(host, port["interface"]) if is_down else None
        yield VmPort(
            host=host.name,
            interface=port["interface"],
            key=port["id"],
            admin_up=port["admin_up"],
            attached=attached,
            network=networks.get(port["device"] or "") or port["device"],
            vm=_vm_name(addresses.get(port["vif"] or port["id"]), host.link(port["interface"])) if is_down else None,
            in_neutron=bool(port["vif"]),
            reason=host.why("links") if is_down and attached is None else None,
        )


def _vm_name(addresses: list[str] | None, tap: Link | None) -> str | None:
    if addresses:
        return ", ".join(addresses)
    # libvirt gives a tap the VM's MAC address, with fe in place of the first byte. Only OpenStack's prefix can be restored.
    if tap and tap["mac"] and tap["mac"].startswith("fe:16:3e:"):
        return "fa" + tap["mac"][2:]
    return None


def _taps(fleet: Fleet) -> Iterator[Entry]:
    """One entry per tap of a known virtual port, and a null entry for each host whose interfaces are unknown."""
    bound: _Bound = {}
    for _host, name, port, identity in fleet.bindings:
        # A tap of any other name may exist on several hosts.
        if name == _tap_of(port):
            bound.setdefault(name, []).append((port, identity))
    # The binding may be in the truncated part of the list.
    free = _free(fleet, bound) if fleet.is_complete("overlay.bindings", "topology.rest", "topology.rest_details") else {}
    for host in fleet.agents:
        if not host.facts["taps"] and host.links is None:
            yield {**_EMPTY, "host": host.name, "reason": host.why("links")}
        for name, link in sorted(host.facts["taps"].items()):
            if name in bound:
                yield _bound_tap(fleet, host, link, bound[name])
            elif name in free:
                yield {**_tap(host, link, free[name]), "bound": False, "bound_here": False, "works_there": False}


_EMPTY: Entry = dict.fromkeys(("interface", "key", "carrier", "bound", "bound_here", "bound_host", "works_there", "reason"))


def _free(fleet: Fleet, bound: Mapping[str, object]) -> dict[str, str]:
    """Bridge ports that are neither bound nor linked to another device, by the name that their tap would have."""
    ports = (port for port in fleet.topology["all_ports"] or () if port["kind"] == "bridge" and not port["host_id"] and not port["peer"])
    return {name: str(port["id"]) for port in ports if (name := _tap_of(port["vif"] or port["id"])) not in bound}


def _tap_of(port: object) -> str:
    return f"tap{str(port or '')[:_NAME_LENGTH]}"


def _tap(host: Host, link: Link, port: str) -> Entry:
    return {**_EMPTY, "host": host.name, "interface": link["name"], "key": port, "carrier": link["carrier"]}


def _bound_tap(fleet: Fleet, host: Host, link: Link, rows: list[tuple[str, str]]) -> Entry:
    here = next((port for port, identity in rows if fleet.member(identity) == host.name), None)
    port, identity = rows[0]
    if here is not None:
        return {**_tap(host, link, here), "bound": True, "bound_here": True, "bound_host": host.name, "works_there": True}
    there = fleet.by_name.get(fleet.member(identity))
    works = None if there is None else _works(there, link["name"])
    unknown = there.why("links") if there else f"the port is bound to {identity}, which is not in the inventory"
    return {
        **_tap(host, link, port),
        "bound": True,
        "bound_here": False,
        "bound_host": there.name if there else identity,
        "works_there": works,
        "reason": unknown if works is None else None,
    }


def _works(host: Host, name: str) -> bool | None:
    """Whether the host has the tap, with a VM attached."""
    link = host.link(name)
    if link is None:
        return False if host.links is not None and host.is_complete("links") else None
    carrier: bool | None = link["carrier"]
    return carrier
