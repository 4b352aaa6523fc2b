# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""MidoNet 5 keeps a deleted port's address in the lists of its groups. That is one warning, and a fault where a stranger gets in by it."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator
from copy import copy
from functools import cached_property
from itertools import filterfalse, product

from msgspec import Struct
from msgspec.structs import replace

from ..audit import Kind, Problem
from ..explain import api_repairs, names
from ..model import Group, Topology, group_by, is_neutrons_own
from ..relations import floating_ips
from ..running_vms import RunningVms
from ..symbolic import Disposition, Engine

_SUBJECT = names.NamedObject("address lists", "address-lists", "of security groups")
_PUBLIC = "public"


class _AddressReuse(Struct, frozen=True, order=True):
    """A port that now has a leftover address of a group, as a fixed or floating one or by its router's SNAT."""

    group: str
    address: str
    port: str


class DeletedPorts:
    """Finds leftover addresses in security groups, and the ports that have them now. No method raises for a broken topology."""

    def __init__(self, topology: Topology) -> None:
        self._topology = topology
        self._neutron = topology.neutron
        unused = {group: addresses - self._used_by_members(group) for group, addresses in topology.leftover_addresses.items()}
        self._unwanted = {group: addresses for group, addresses in unused.items() if addresses}

    def warnings(self) -> Iterator[Problem]:
        """One warning for all leftover addresses, if there are any."""
        topology = self._topology
        if not self._unwanted:
            return
        kept = (f"{address} in {names.group(topology, group).name}" for group, left in self._unwanted.items() for address in sorted(left))
        text = f"MidoNet keeps the addresses of deleted ports in their security groups ({names.listing(kept)})"
        reuses = names.listing(
            dict.fromkeys(f"{names.port(topology, reuse.port)} now has {reuse.address}" for reuse in self._address_reuses)
        )
        effect = f"{reuses}, without being a member" if reuses else "a port that gets one will count as a member"
        yield Problem(Kind.LEFTOVER, _SUBJECT, f"{text}: {effect}", self._clean_up, [])

    def faults(self, engine: Engine, vms: RunningVms) -> Iterator[Problem]:
        """A fault for each suspicious holder of a leftover address that reaches more than it would after the clean-up."""
        topology, space = self._topology, engine.space
        suspects = [(reuse, why) for reuse in self._address_reuses if (why := self._reason_to_suspect(reuse))]
        if not suspects:
            return
        cleaned = Engine(self._cleaned(), space, routed_upstream=True)
        for reuse, why in suspects:
            for vm in vms.by_port.get(reuse.port, ()):
                gained = engine.reach(vm).labelled(Disposition.ANSWERED) - cleaned.reach(vm).labelled(Disposition.ANSWERED)
                exposed = sorted(
                    port_id for port_id in self._admitting[reuse.group] if gained & space.receiver.equal_to(port_id) & space.valid
                )
                if exposed:
                    subject, port = names.group(topology, reuse.group), names.port(topology, reuse.port)
                    text = f"MidoNet's address list of {subject} has {reuse.address}, which admits {port} although it is no member: {why}"
                    yield Problem(Kind.TOO_OPEN, subject, text, self._clean_up, exposed, nodes=[reuse.group])

    def _reason_to_suspect(self, reuse: _AddressReuse) -> str:
        """Why it would be a fault if this port got in by its leftover address, as a clause; empty if it would not."""
        projects = {self._neutron.ports[port].project for port in self._admitting[reuse.group]}
        if projects - {self._neutron.ports[reuse.port].project}:
            return "it belongs to another project"
        change = self._topology.last_changes.get(reuse.group)
        return "the list was edited outside Neutron" if change and change.writer == "api" else ""

    @cached_property
    def _address_reuses(self) -> list[_AddressReuse]:
        """The non-members that have a leftover address. Tenants reuse private addresses, so these count only within one address realm."""
        ports = self._neutron.ports
        reuses = []
        for group, addresses in self._unwanted.items():
            realms = {_PUBLIC, *(self._realms.get(ports[vm].network_id, "") for vm in self._admitting[group])}
            members = {port.id for port in self._neutron.ports_by_group.get(group, ())}
            for realm, address in product(realms, addresses):
                reuses += [_AddressReuse(group, address, port) for port in self._holders[realm, address] - members]
        return sorted(reuses)

    @cached_property
    def _holders(self) -> dict[tuple[str, str], set[str]]:
        """The ports of VMs, by realm and address."""
        gateways = (port for port in self._neutron.ports.values() if port.kind == "network:router_gateway")
        gateways_by_realm = group_by(gateways, lambda port: self._realms.get(port.device_id))
        gateways_by_realm.pop(_PUBLIC, None)
        holders = defaultdict(set)
        for port in filterfalse(is_neutrons_own, self._neutron.ports.values()):
            realm = self._realms.get(port.network_id, "")
            by_snat = [address for gateway in gateways_by_realm.get(realm, ()) for address in gateway.addresses or ()]
            for address in port.addresses or ():
                holders[realm, address].add(port.id)
            for address in self._floating(port.id) or by_snat:
                holders[_PUBLIC, address].add(port.id)
        return holders

    @cached_property
    def _realms(self) -> dict[str | None, str]:
        """By device, the name of its address realm (RFC 2663): all devices that are linked without SNAT are in the same one."""
        gateways = {router.gateway_port_id for router in self._neutron.routers.values() if router.snat is not False}
        links = (port for port in self._topology.ports.values() if gateways.isdisjoint((port.id, port.peer_id)))
        links_by_device = group_by(links, lambda port: port.device_id)
        pending = [(bridge, bridge) for bridge in self._topology.bridges]
        pending += [(str(network), _PUBLIC) for network in self._neutron.external_networks]
        realms: dict[str | None, str] = {}
        while pending:
            device, realm = pending.pop()
            realms.setdefault(device, realm)
            pending += [(port.peer.device_id, realm) for port in links_by_device.pop(device, ()) if port.peer]
        return realms

    @cached_property
    def _admitting(self) -> dict[str | None, set[str]]:
        """By group, the ports that let its members in."""
        admitting: dict[str | None, set[str]] = defaultdict(set)
        for rule in self._neutron.security_group_rules.values():
            if rule.direction == "ingress" and rule.remote_group in self._unwanted:
                members = self._neutron.ports_by_group.get(str(rule.group), ())
                admitting[rule.remote_group].update(port.id for port in members if port.id in self._topology.ports)
        return admitting

    def _used_by_members(self, group: str) -> set[str]:
        """The allowed address pairs and floating IPs of a group's members, which may depend on these entries in the list."""
        members = self._neutron.ports_by_group.get(group, ())
        return {address.removesuffix("/32") for port in members for address in (*(port.address_pairs or ()), *self._floating(port.id))}

    def _floating(self, port_id: str) -> list[str]:
        return [floating.address for floating in floating_ips(self._topology, port_id)]

    def _cleaned(self) -> Topology:
        groups = copy(self._topology.address_groups)
        for group, unwanted in self._unwanted.items():
            remaining = set(groups[group].members.known) - unwanted
            groups[group] = Group(group)
            groups[group].members.fill(remaining)
        return replace(self._topology, address_groups=groups)

    @cached_property
    def _clean_up(self) -> str:
        """The fix that deletes the unwanted addresses."""
        deletions = [api_repairs.delete_address(group, address) for group, left in self._unwanted.items() for address in sorted(left)]
        purpose = "Delete the addresses that no member has from the lists of all security groups, including any that were added by hand."
        return api_repairs.repair("addresses", ["all"], purpose, deletions)
