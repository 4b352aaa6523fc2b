# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compare Neutron's objects with MidoNet's copy of them, with NSDB's bindings and with the taps on hosts."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from typing import Annotated, Any, TypedDict

from .....module_utils._host.facts.topology import Neutron, NeutronObjects, NeutronPort
from ..hosts import Fleet, Lists, about


class NeutronDifference(TypedDict):
    host: Annotated[str, "The host on which the port's VM runs; empty for other objects."]
    name: Annotated[str, "The kind of object and its name, or the name of a whole list."]
    key: Annotated[str, "UUID of the object; empty for a whole list."]
    difference: Annotated[str | None, "How it differs; empty for a list without differences, null for one that was not compared."]
    in_use: Annotated[bool, "A running VM is affected."]
    reason: Annotated[str | None, "Why a list was not compared."]


class NeutronFacts(TypedDict):
    neutron_differences: Annotated[
        list[NeutronDifference] | None,
        "One entry for each difference between Neutron and MidoNet, and one for each list that has none; null when Neutron was not asked.",
    ]


_ITEM = "topology.neutron"
# By list: what an entry is called, and the fields that must be equal.
_COMPARED: dict[str, tuple[str, dict[str, str]]] = {
    "networks": ("network {}", {}),
    "ports": (
        "port {}",
        {"mac": "MAC address {}", "addresses": "addresses {}", "security_groups": "security groups {}", "admin_up": "admin_state_up {}"},
    ),
    "floating_ips": ("floating address {}", {"port": "port {}"}),
    "security_groups": ("security group {}", {}),
    "security_group_rules": ("security group rule {}", {}),
}
_Row = Mapping[str, Any]


def build(fleet: Fleet) -> Lists:
    asked = [
        (host.name, told["neutron"], told["neutron_copy"]) for host in fleet.hosts if (told := host.facts["topology"]) and told["neutron"]
    ]
    if not asked:
        return {"neutron_differences": (None, about("not_applicable", "Neutron was not asked"))}
    host, neutron, copy = max(asked, key=lambda one: not _obstacle(one[1], one[2]))
    why, shared = _obstacle(neutron, copy), [{"host": host, "item": _ITEM}]
    if why or copy is None:
        return {"neutron_differences": (None, about("unknown", why, (), shared))}
    return {"neutron_differences": (list(_compare(fleet, neutron, copy)), about("known", "", (), shared))}


def _obstacle(neutron: Neutron, copy: NeutronObjects | None) -> str:
    """Why nothing can be compared; empty when it can."""
    if neutron["networks"] is None or neutron["ports"] is None:
        return neutron["error"] or "Neutron did not list its networks and ports in time"
    if copy is None or copy["networks"] is None or copy["ports"] is None or neutron["changing"] is None:
        return neutron["error"] or "MidoNet's API did not list its copy of Neutron's networks and ports"
    if (neutron["networks"] or copy["networks"]) and not _ids(neutron["networks"]) & _ids(copy["networks"]):
        return "Neutron and MidoNet have no network in common: the credentials are for another cloud, or NSDB is empty"
    return ""


def _compare(fleet: Fleet, neutron: Neutron, copy: NeutronObjects) -> Iterator[NeutronDifference]:
    running = {name: host.name for host in fleet.agents for name, link in host.all_links.items() if link["carrier"]}
    relevant, changing = _relevant(neutron, copy, running), set(neutron["changing"] or ())
    # Other users see neither bindings nor the objects of other projects.
    is_admin = any(port["host"] for port in neutron["ports"] or ())
    sides: tuple[_Row, _Row] = (neutron, copy)
    for name, (kind, fields) in _COMPARED.items():
        whole: NeutronDifference = {
            "host": "",
            "name": name.replace("_", " "),
            "key": "",
            "difference": "",
            "in_use": False,
            "reason": None,
        }
        if any(side[name] is None for side in sides):
            yield {**whole, "difference": None, "reason": f"Neutron or MidoNet did not list its {whole['name']}"}
            continue
        theirs, ours = ({row["id"]: row for row in side[name]} for side in sides)
        keys = sorted(((theirs.keys() | ours.keys() if is_admin else theirs.keys()) & relevant) - changing)
        found = [(key, text) for key in keys for text in _differences(theirs.get(key), ours.get(key), fields)]
        if name == "ports":
            found += _bindings(fleet, [theirs[key] for key in keys if key in theirs and key in ours], running)
        for key, text in found:
            row = theirs.get(key) or ours[key]
            taps = (_tap(side.get(key, {}).get("port") or key) for side in (theirs, ours))
            used_on = next((running[tap] for tap in taps if tap in running), "")
            label = kind.format(row.get("address") or row.get("name") or key)
            label = f"{label} of group {row['group']}" if row.get("group") else label
            yield {**whole, "host": used_on, "name": label, "key": key, "difference": text, "in_use": bool(used_on)}
        if not found:
            yield whole


def _relevant(neutron: Neutron, copy: NeutronObjects, running: Mapping[str, str]) -> set[str]:
    """UUIDs of the objects that both sides must have. Neutron may serve other drivers too, and makes some ports and groups for itself."""
    networks = _ids(copy["networks"])
    kinds = {one["kind"] for one in neutron["networks"] or () if one["id"] in networks}
    networks |= {one["id"] for one in neutron["networks"] or () if one["kind"] in kinds}
    ports = [
        port
        for side in (neutron, copy)
        for port in side["ports"] or ()
        if (port["network"] is None or port["network"] in networks)
        and ((port["kind"] or "").startswith("compute:") or _tap(port["id"]) in running)
    ]
    # Neutron is asked only for the groups that its own ports use.
    used = {group for port in ports for group in port["security_groups"] or ()} & _ids(neutron["security_groups"])
    found, groups = networks | _ids(ports) | used, used & _ids(copy["security_groups"])
    for side in (neutron, copy):
        found |= {one["id"] for one in side["floating_ips"] or () if one["port"] in found}
        found |= {one["id"] for one in side["security_group_rules"] or () if one["group"] in groups}
    return found


def _differences(theirs: _Row | None, ours: _Row | None, fields: Mapping[str, str]) -> Iterator[str]:
    if theirs is None or ours is None:
        yield "exists in Neutron but not in MidoNet" if theirs else "exists in MidoNet but not in Neutron"
        return
    for field, label in fields.items():
        one, other = _shown(theirs[field]), _shown(ours[field])
        # Clients leave fields out, but a floating address without a port really has none.
        if one != other and (field == "port" or None not in (theirs[field], ours[field])):
            value = label.format(one) if one else f"no {label.format('').strip()}"
            yield f"has {value} in Neutron but {other or 'none'} in MidoNet"


def _bindings(fleet: Fleet, ports: Iterable[NeutronPort], running: Mapping[str, str]) -> Iterator[tuple[str, str]]:
    """Ports of running VMs that NSDB lacks, or that Neutron binds elsewhere. NSDB against the hosts is in taps.py."""
    if fleet.topology["all_ports"] is None or not fleet.is_complete("topology.rest"):
        return
    bound = {port["id"]: fleet.member(port["host_id"] or "") for port in fleet.topology["all_ports"]}
    not_asked = {(host["name"] or "").partition(".")[0] for host in fleet.topology["hosts"] or () if not fleet.member(host["id"])}
    for port in ports:
        here, named = running.get(_tap(port["id"])), port["host"] or ""
        there = fleet.by_name.get(fleet.named(named) or fleet.named(named.partition(".")[0]))
        elsewhere = there.name if there else named if named.partition(".")[0] in not_asked else ""
        if here and port["id"] not in bound:
            yield port["id"], "exists in Neutron but has no virtual port in NSDB"
        # During a migration both hosts have the tap.
        elif here and elsewhere and bound[port["id"]] == here != elsewhere and not (there and there.link(_tap(port["id"]))):
            yield port["id"], f"is bound to {elsewhere} in Neutron but to {here} in MidoNet"


def _ids(rows: Iterable[_Row] | None) -> set[str]:
    return {row["id"] for row in rows or ()}


def _tap(port: str) -> str:
    return f"tap{port[:11]}"


def _shown(value: object) -> str:
    return ", ".join(sorted(value)) if isinstance(value, list) else "" if value is None else str(value).lower()
