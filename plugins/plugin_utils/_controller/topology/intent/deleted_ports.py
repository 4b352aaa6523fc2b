# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Check the addresses that deleted ports leave behind in security groups.

MidoNet 5 keeps a deleted port's address in the address lists of its groups. All such addresses together produce one warning. An address
becomes a fault when it gives an unrelated port access.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator
from copy import copy
from functools import cached_property
from itertools import filterfalse, product

from msgspec import Struct
from msgspec.structs import replace

from ...grouping import group_by
from ..audit import Kind, Problem
from ..explain import api_repairs, names
from ..model import Group, Topology, is_neutron_service_port
from ..relations import floating_ips
from ..running_vms import RunningVms
from ..symbolic import Disposition, Engine

_SUBJECT = names.NamedObject("address lists", "address-lists", "of security groups")
_PUBLIC_REALM = "public"  # the address realm of the external networks


class _AddressReuse(Struct, frozen=True, order=True):
    """A port that now uses an address left over in a security group, as its fixed IP, floating IP or SNAT address."""

    group: str
    address: str
    port: str


class DeletedPorts:
    """The addresses that deleted ports left in security groups, and the ports that use them now. No method raises for a broken topology."""

    def __init__(self, topology: Topology) -> None:
        self._topology = topology
        self._neutron = topology.neutron
        unused = {group: addresses - self._used_by_members(group) for group, addresses in topology.leftover_addresses.items()}
        self._leftovers_by_group = {group: addresses for group, addresses in unused.items() if addresses}

    def warnings(self) -> Iterator[Problem]:
        """Yield a single warning that lists the leftover addresses and the ports that reuse them, or nothing if there are no leftovers."""
        topology = self._topology
        if not self._leftovers_by_group:
            return
        entries = (
            f"{address} in {names.group(topology, group).name}"
            for group, stale in self._leftovers_by_group.items()
            for address in sorted(stale)
        )
        text = f"MidoNet keeps the addresses of deleted ports in their security groups ({names.listing(entries)})"
        reuses = names.listing(
            dict.fromkeys(f"{names.port(topology, reuse.port)} now has {reuse.address}" for reuse in self._address_reuses)
        )
        effect = f"{reuses}, without being a member" if reuses else "a port that gets one will count as a member"
        yield Problem(Kind.LEFTOVER, _SUBJECT, f"{text}: {effect}", self.clean_up_advice("ADDRESSES"), vms=[])

    def faults(self, engine: Engine, vms: RunningVms) -> Iterator[Problem]:
        """Yield a TOO_OPEN problem for each VM that gains improper access by reusing a deleted port's address.

        The VM's reachability is computed with and without the leftover addresses. Any port that it reaches only with them, and whose rules
        admit the group, is exposed.
        """
        topology = self._topology
        space = engine.space
        suspects = [(reuse, reason) for reuse in self._address_reuses if (reason := self._reason_to_suspect(reuse))]
        if not suspects:
            return
        cleaned_engine = Engine(self._cleaned_topology(), space, routed_upstream=True)
        for reuse, reason in suspects:
            for vm in vms.by_port.get(reuse.port, ()):
                extra_access = engine.reach(vm).labelled(Disposition.ANSWERED) - cleaned_engine.reach(vm).labelled(Disposition.ANSWERED)
                exposed = sorted(
                    port_id
                    for port_id in self._ports_by_remote_group[reuse.group]
                    if extra_access & space.receiver.equal_to(port_id) & space.valid
                )
                if exposed:
                    subject = names.group(topology, reuse.group)
                    port = names.port(topology, reuse.port)
                    text = (
                        f"MidoNet's address list of {subject} has {reuse.address}, which admits {port} although it is no member: {reason}"
                    )
                    yield Problem(Kind.TOO_OPEN, subject, text, self.clean_up_advice(reuse.address), exposed, nodes=[reuse.group])

    def _reason_to_suspect(self, reuse: _AddressReuse) -> str:
        """Return a clause that says why access through this reused address would be a fault, or "" if it only merits the warning.

        It is a fault if the access crosses projects, or if the group's address list was last edited directly through MidoNet's API.
        """
        projects = {self._neutron.ports[port].project for port in self._ports_by_remote_group[reuse.group]}
        if projects - {self._neutron.ports[reuse.port].project}:
            return "it belongs to another project"
        change = self._topology.last_changes.get(reuse.group)
        return "the list was edited outside Neutron" if change and change.writer == "api" else ""

    @cached_property
    def _address_reuses(self) -> list[_AddressReuse]:
        """The ports that use a security group's leftover address without being members of that group.

        Tenants reuse private addresses, so a private address counts only if it is in the same realm (networks connected without NAT) as a
        port whose ingress rules admit the group.
        """
        ports = self._neutron.ports
        reuses = []
        for group, addresses in self._leftovers_by_group.items():
            realms = {_PUBLIC_REALM, *(self._realm_by_device.get(ports[vm].network_id, "") for vm in self._ports_by_remote_group[group])}
            members = {port.id for port in self._neutron.ports_by_group.get(group, ())}
            for realm, address in product(realms, addresses):
                reuses += [_AddressReuse(group, address, port) for port in self._ports_by_address[realm, address] - members]
        return sorted(reuses)

    @cached_property
    def _ports_by_address(self) -> dict[tuple[str, str], set[str]]:
        """The UUIDs of the VM ports that send from each address, keyed by (address realm, address).

        A realm is a set of networks that are connected without NAT. A port has its fixed IPs in its network's realm. In the public realm it
        has its floating IPs, or else its routers' SNAT addresses.
        """
        gateways = (port for port in self._neutron.ports.values() if port.kind == "network:router_gateway")
        gateways_by_realm = group_by(gateways, lambda port: self._realm_by_device.get(port.device_id))
        gateways_by_realm.pop(_PUBLIC_REALM, None)
        holders = defaultdict(set)
        for port in filterfalse(is_neutron_service_port, self._neutron.ports.values()):
            realm = self._realm_by_device.get(port.network_id, "")
            snat_addresses = [address for gateway in gateways_by_realm.get(realm, ()) for address in gateway.addresses or ()]
            for address in port.addresses or ():
                holders[realm, address].add(port.id)
            for address in self._floating_addresses(port.id) or snat_addresses:
                holders[_PUBLIC_REALM, address].add(port.id)
        return holders

    @cached_property
    def _realm_by_device(self) -> dict[str | None, str]:
        """The address realm (RFC 2663) of each bridge and router, keyed by device UUID.

        Devices that are linked without SNAT share a realm, which a flood fill finds. The external networks are filled first, as
        _PUBLIC_REALM. Every other realm is named after one of its bridges.
        """
        gateways = {router.gateway_port_id for router in self._neutron.routers.values() if router.snat is not False}
        links = (port for port in self._topology.ports.values() if gateways.isdisjoint((port.id, port.peer_id)))
        links_by_device = group_by(links, lambda port: port.device_id)
        pending = [(bridge, bridge) for bridge in self._topology.bridges]
        pending += [(str(network), _PUBLIC_REALM) for network in self._neutron.external_networks]
        realms: dict[str | None, str] = {}
        while pending:
            device, realm = pending.pop()
            realms.setdefault(device, realm)
            pending += [(port.peer.device_id, realm) for port in links_by_device.pop(device, ()) if port.peer]
        return realms

    @cached_property
    def _ports_by_remote_group(self) -> dict[str | None, set[str]]:
        """For each security group with leftover addresses, the UUIDs of the ports that have it as the remote group of an ingress rule."""
        admitting: dict[str | None, set[str]] = defaultdict(set)
        for rule in self._neutron.security_group_rules.values():
            if rule.direction == "ingress" and rule.remote_group in self._leftovers_by_group:
                members = self._neutron.ports_by_group.get(str(rule.group), ())
                admitting[rule.remote_group].update(port.id for port in members if port.id in self._topology.ports)
        return admitting

    def _used_by_members(self, group: str) -> set[str]:
        """Return the allowed address pairs and floating IPs of a security group's members.

        The members may rely on these entries in the group's address list, so they are not treated as leftovers.
        """
        members = self._neutron.ports_by_group.get(group, ())
        addresses: list[str] = []
        for port in members:
            addresses += port.address_pairs or ()
            addresses += self._floating_addresses(port.id)
        return {address.removesuffix("/32") for address in addresses}

    def _floating_addresses(self, port_id: str) -> list[str]:
        return [floating.address for floating in floating_ips(self._topology, port_id)]

    def _cleaned_topology(self) -> Topology:
        """Return a copy of the topology with the addresses of deleted ports removed from its address groups."""
        groups = copy(self._topology.address_groups)
        for group, stale in self._leftovers_by_group.items():
            remaining = set(groups[group].members.known) - stale
            groups[group] = Group(group)
            groups[group].members.fill(remaining)
        return replace(self._topology, address_groups=groups)

    def clean_up_advice(self, addresses: str) -> str:
        """Write the advice on deleting leftover addresses from the security groups. `addresses` is one of them, or a placeholder."""
        purpose = "Delete the addresses of deleted ports. One that was added by hand looks the same, so name each, with commas between."
        return api_repairs.repair("addresses", [addresses, "all"], purpose, self._deletions)

    @cached_property
    def _deletions(self) -> list[api_repairs.Request]:
        leftovers = self._leftovers_by_group.items()
        return [api_repairs.delete_address(group, address) for group, stale in leftovers for address in sorted(stale)]
