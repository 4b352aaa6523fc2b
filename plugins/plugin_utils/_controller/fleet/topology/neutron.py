# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compare Neutron's objects with MidoNet's copy of them, with NSDB's bindings and with the taps on hosts."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Mapping
from itertools import chain
from typing import Annotated, Any, Literal, NamedTuple, TypedDict

from .....module_utils._host.facts.topology import Neutron, NeutronObjects, NeutronPort
from ...topology.explain import api_repairs
from .. import listed
from ..agent.bindings import tap_name
from ..builders import fleet_fact
from ..entry import Built, about
from ..index import Fleet
from .neutron_fixes import Fixes


class NeutronDifference(TypedDict):
    host: Annotated[str, "The host on which the port's VM runs; empty for other objects."]
    name: Annotated[str, "The kind of object and its name, or the name of a whole list."]
    key: Annotated[str, "UUID of the object; empty for a whole list."]
    difference: Annotated[str | None, "How it differs; empty for a list without differences, null for one that was not compared."]
    fix: Annotated[str, "What to do about it."]
    in_use: Annotated[bool, "A running VM is affected."]
    reason: Annotated[str | None, "Why a list was not compared."]


_Object = Mapping[str, Any]  # a Neutron object of any kind


class _Kind(NamedTuple):
    """A kind of object that is compared."""

    list_name: Literal["networks", "ports", "floating_ips", "security_groups", "security_group_rules"]
    label: str
    resource: api_repairs.Resource
    fields: Mapping[str, str]  # the fields that must be equal, with their labels


_MANY = 4  # the rules of one default security group
_PORT_FIELDS = {
    "mac": "MAC address",
    "addresses": "addresses",
    "security_groups": "security groups",
    "admin_up": "admin_state_up",
}
_KINDS = (
    _Kind("networks", "network", api_repairs.NETWORKS, {}),
    _Kind("ports", "port", api_repairs.PORTS, _PORT_FIELDS),
    _Kind("floating_ips", "floating address", api_repairs.FLOATING_IPS, {"port": "port"}),
    _Kind("security_groups", "security group", api_repairs.SECURITY_GROUPS, {}),
    _Kind("security_group_rules", "security group rule", api_repairs.SECURITY_GROUP_RULES, {}),
)


class _Difference(NamedTuple):
    uuid: str
    text: str
    fix: str


class _Answer(NamedTuple):
    """The two sides, as one host collected them."""

    host: str
    neutron: Neutron
    copy: NeutronObjects | None


@fleet_fact("neutron_differences")
def build_neutron_differences(fleet: Fleet) -> Built[Iterable[NeutronDifference] | None]:
    """One entry for each difference between Neutron and MidoNet, and one for each list that has none; null when Neutron was not asked."""
    answers = list(_answers(fleet))
    if not answers:
        return None, about("not_applicable", "Neutron was not asked")
    answer = max(answers, key=lambda answer: not _why_not_comparable(answer))
    reason = _why_not_comparable(answer)
    if reason or answer.copy is None:
        state = "unknown"
        differences = None
    else:
        state = "known"
        differences = _Comparison(fleet, answer.neutron, answer.copy).differences()
    source = about(state, reason, (), [{"host": answer.host, "item": "topology.neutron"}])
    return differences, source


def _answers(fleet: Fleet) -> Iterator[_Answer]:
    for host in fleet.hosts:
        topology = host.facts["topology"]
        if topology and topology["neutron"]:
            yield _Answer(host.name, topology["neutron"], topology["neutron_copy"])


def _why_not_comparable(answer: _Answer) -> str:
    """Why nothing can be compared; empty when it can."""
    _host, neutron, copy = answer
    if not _lists_networks_and_ports(neutron):
        return neutron["error"] or "Neutron did not list its networks and ports in time"
    if copy is None or not _lists_networks_and_ports(copy) or neutron["changing"] is None:
        return neutron["error"] or "MidoNet's API did not list its copy of Neutron's networks and ports"
    has_networks = neutron["networks"] or copy["networks"]
    if has_networks and _ids(neutron["networks"]).isdisjoint(_ids(copy["networks"])):
        return "Neutron and MidoNet have no network in common: the credentials are for another cloud, or NSDB is empty"
    return ""


def _lists_networks_and_ports(side: NeutronObjects) -> bool:
    return side["networks"] is not None and side["ports"] is not None


class _Comparison:
    """Neutron against MidoNet's copy, limited to the objects that both must have."""

    def __init__(self, fleet: Fleet, neutron: Neutron, copy: NeutronObjects) -> None:
        self._fleet = fleet
        self._neutron = neutron
        self._copy = copy
        self._host_by_tap = _hosts_by_active_link(fleet)
        self._compared_ids = _relevant_ids(neutron, copy, self._host_by_tap).difference(neutron["changing"] or ())
        self._fixes = Fixes(fleet, copy, self._vm_host)
        # Other users see neither bindings nor the objects of other projects.
        self._is_admin = any(port["host"] for port in neutron["ports"] or ())

    def differences(self) -> list[NeutronDifference]:
        return list(chain.from_iterable(map(self._compare_lists, _KINDS)))

    def _compare_lists(self, kind: _Kind) -> list[NeutronDifference]:
        """One entry for each difference, or else one for the whole list."""
        whole_list: NeutronDifference = {
            "host": "",
            "name": kind.list_name.replace("_", " "),
            "key": "",
            "difference": "",
            "fix": "",
            "in_use": False,
            "reason": None,
        }
        in_neutron = _by_id(self._neutron[kind.list_name])
        in_midonet = _by_id(self._copy[kind.list_name])
        if in_neutron is None or in_midonet is None:
            return [{**whole_list, "difference": None, "reason": f"Neutron or MidoNet did not list its {whole_list['name']}"}]
        doubt = self._why_distrusted(whole_list["name"], in_neutron, in_midonet)
        if doubt:
            return [{**whole_list, "difference": None, "reason": doubt}]
        visible_ids = set(in_neutron)
        if self._is_admin:
            visible_ids.update(in_midonet)
        ids = visible_ids & self._compared_ids
        differences: list[_Difference] = []
        for uuid in sorted(ids):
            sides = (in_neutron.get(uuid), in_midonet.get(uuid))
            differences.extend(_Difference(uuid, text, self._fix(kind, *sides)) for text in _compare_objects(kind, *sides))
        if kind.list_name == "ports":
            in_both = sorted(ids.intersection(in_neutron, in_midonet))
            differences.extend(self._compare_bindings(in_neutron[uuid] for uuid in in_both))
        entries = [self._entry(kind, found, in_neutron.get(found.uuid, {}), in_midonet.get(found.uuid, {})) for found in differences]
        return entries or [whole_list]

    def _why_distrusted(self, plural: str, in_neutron: Collection[str], in_midonet: Collection[str]) -> str:
        """One side lists none of a kind and the other many: a bad listing is more likely than so many differences. Empty otherwise."""
        count = len(self._compared_ids.intersection([*in_neutron, *in_midonet]))
        if (in_neutron and in_midonet) or count < _MANY:
            return ""
        empty_side, full_side = ("MidoNet", "Neutron") if in_neutron else ("Neutron", "MidoNet")
        return f"{empty_side} lists no {plural} although {full_side} has {count}, so the listing is not trusted"

    def _fix(self, kind: _Kind, in_neutron: _Object | None, in_midonet: _Object | None) -> str:
        if in_neutron is None:
            return self._fixes.left_over(kind.resource, in_midonet or {})
        if in_midonet is None:
            return self._fixes.missing(kind.resource, in_neutron)
        return self._fixes.differing(kind.resource, in_neutron)

    def _entry(self, kind: _Kind, difference: _Difference, in_neutron: _Object, in_midonet: _Object) -> NeutronDifference:
        uuid = difference.uuid
        host = self._vm_host(in_neutron.get("port") or uuid) or self._vm_host(in_midonet.get("port") or uuid)
        return {
            "host": host,
            "name": _label(kind, in_neutron or in_midonet),
            "key": uuid,
            "difference": difference.text,
            "fix": difference.fix,
            "in_use": bool(host),
            "reason": None,
        }

    def _vm_host(self, port_id: str) -> str:
        """The host on which a VM is attached to the port's tap; empty if there is none."""
        return self._host_by_tap.get(tap_name(port_id), "")

    def _compare_bindings(self, ports: Iterable[_Object]) -> Iterator[_Difference]:
        """Ports of running VMs that NSDB lacks, or that Neutron binds elsewhere. NSDB against the hosts is in taps.py."""
        fleet = self._fleet
        nsdb_ports = fleet.topology["all_ports"]
        if nsdb_ports is None or not fleet.is_complete("topology.rest"):
            return
        bound_to = {port["id"]: fleet.member(port["host_id"] or "") for port in nsdb_ports}
        outside_inventory = _hosts_outside_inventory(fleet)
        for port in ports:
            vm_host = self._vm_host(port["id"])
            if not vm_host:
                continue
            if port["id"] not in bound_to:
                fix = self._fixes.without_virtual_port(port["id"])
                yield _Difference(port["id"], "exists in Neutron but has no virtual port in NSDB", fix)
            elif bound_to[port["id"]] == vm_host:
                other_host = _bound_host_without_tap(fleet, port, outside_inventory)
                if other_host not in ("", vm_host):
                    text = f"is bound to {other_host} in Neutron but to {vm_host} in MidoNet"
                    yield _Difference(port["id"], text, self._fixes.bound_elsewhere(port["id"]))


def _hosts_by_active_link(fleet: Fleet) -> dict[str, str]:
    """By interface name, the agent host on which it has a carrier. A tap has one while a VM is attached."""
    hosts = {}
    for host in fleet.agents:
        for name, link in host.all_links.items():
            if link["carrier"]:
                hosts[name] = host.name
    return hosts


def _hosts_outside_inventory(fleet: Fleet) -> set[str]:
    """The short names of NSDB's hosts that the inventory lacks."""
    return {_short_name(host["name"]) for host in listed.hosts(fleet) if not fleet.member(host["id"])}


def _bound_host_without_tap(fleet: Fleet, port: _Object, outside_inventory: set[str]) -> str:
    """The MidoNet host that Neutron binds a port to; empty if there is none, or if it has the port's tap."""
    name: str = port["host"] or ""
    host = fleet.by_name.get(fleet.named(name) or fleet.named(_short_name(name)))
    if host is None:
        return name if _short_name(name) in outside_inventory else ""
    # During a migration both hosts have the tap.
    if host.link(tap_name(port["id"])):
        return ""
    return host.name


def _short_name(name: str | None) -> str:
    return (name or "").partition(".")[0]


def _relevant_ids(neutron: Neutron, copy: NeutronObjects, host_by_tap: Mapping[str, str]) -> set[str]:
    """UUIDs of the objects that both sides must have. Neutron may serve other drivers too, and makes some ports and groups for itself."""
    networks = _midonet_networks(neutron, copy)
    ports = [*_vm_ports(neutron, networks, host_by_tap), *_vm_ports(copy, networks, host_by_tap)]
    # Neutron is asked only for the groups that its own ports use.
    groups = _security_groups_of(ports) & _ids(neutron["security_groups"])
    groups_in_both = groups & _ids(copy["security_groups"])
    relevant = networks | _ids(ports) | groups
    for side in (neutron, copy):
        relevant |= _ids_referring_to(side["floating_ips"], "port", relevant)
        relevant |= _ids_referring_to(side["security_group_rules"], "group", groups_in_both)
    return relevant


def _midonet_networks(neutron: Neutron, copy: NeutronObjects) -> set[str]:
    """The networks that MidoNet has, and Neutron's other networks of the same types."""
    copied = _ids(copy["networks"])
    networks = neutron["networks"] or ()
    types = {network["kind"] for network in networks if network["id"] in copied}
    return copied | {network["id"] for network in networks if network["kind"] in types}


def _vm_ports(side: NeutronObjects, networks: set[str], host_by_tap: Mapping[str, str]) -> Iterator[NeutronPort]:
    for port in side["ports"] or ():
        is_on_midonet = port["network"] is None or port["network"] in networks
        belongs_to_vm = str(port["kind"]).startswith("compute:") or tap_name(port["id"]) in host_by_tap
        if is_on_midonet and belongs_to_vm:
            yield port


def _security_groups_of(ports: Iterable[NeutronPort]) -> set[str]:
    groups: set[str] = set()
    for port in ports:
        groups.update(port["security_groups"] or ())
    return groups


def _compare_objects(kind: _Kind, in_neutron: _Object | None, in_midonet: _Object | None) -> Iterator[str]:
    if in_neutron is None:
        yield "exists in MidoNet but not in Neutron"
        return
    if in_midonet is None:
        yield "exists in Neutron but not in MidoNet"
        return
    for field, label in kind.fields.items():
        # Clients leave fields out, but a floating address without a port really has none.
        if field != "port" and None in (in_neutron[field], in_midonet[field]):
            continue
        neutron_value = _format_value(in_neutron[field])
        midonet_value = _format_value(in_midonet[field])
        if neutron_value != midonet_value:
            described = f"{label} {neutron_value}" if neutron_value else f"no {label}"
            yield f"has {described} in Neutron but {midonet_value or 'none'} in MidoNet"


def _format_value(value: object) -> str:
    if value is None:
        return ""
    if isinstance(value, list):
        return ", ".join(sorted(value))
    return str(value).lower()


def _label(kind: _Kind, resource: _Object) -> str:
    name = resource.get("address") or resource.get("name") or resource["id"]
    if resource.get("group"):
        return f"{kind.label} {name} of group {resource['group']}"
    return f"{kind.label} {name}"


def _by_id(resources: Iterable[_Object] | None) -> dict[str, _Object] | None:
    if resources is None:
        return None
    return {resource["id"]: resource for resource in resources}


def _ids(resources: Iterable[_Object] | None) -> set[str]:
    return {resource["id"] for resource in resources or ()}


def _ids_referring_to(resources: Iterable[_Object] | None, field: str, targets: set[str]) -> set[str]:
    return {resource["id"] for resource in resources or () if resource[field] in targets}
