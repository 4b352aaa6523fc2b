# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A matrix as plain data. The module reachability_info documents the fields."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Literal, TypedDict

from ..alike import ANYWHERE, Group
from ..explain import names, security_groups
from .matrix import Access, Matrix, Strangers, Target


class DescribedMember(TypedDict):
    name: str
    port: str
    address: str
    floating_ips: list[str]


class DescribedGroup(TypedDict):
    id: str
    label: str
    network: str
    realm: str
    security_groups: list[str]
    members: list[DescribedMember]


class DescribedStrangers(TypedDict):
    id: str
    label: str
    groups: list[str]


class Connection(TypedDict):
    source: str
    destination: str
    floating_ip: int | None
    kind: Literal["inward", "between", "outward"]
    services: list[str]
    on_some_paths: list[str]
    not_simulated: list[str]
    reason: str


class NotSimulatedCounts(TypedDict):
    connections: int
    left_out: int
    vms: list[str]


class Description(TypedDict):
    groups: list[DescribedGroup]
    strangers: list[DescribedStrangers]
    connections: list[Connection]
    not_simulated: NotSimulatedCounts


def describe(matrix: Matrix) -> Description:
    """Connections from the outside come first. Pairs between which nothing passes are left out."""
    ids: dict[Group | Strangers, str] = {group: f"g{number}" for number, group in enumerate(matrix.groups, 1)}
    ids.update((strangers, f"s{number}") for number, strangers in enumerate(matrix.strangers, 1))
    realms = _realm_names(matrix)
    connections = list(filter(_is_worth_listing, _connections(matrix, ids)))
    return Description(
        groups=[_group(matrix, group, ids[group], realms[group.realm]) for group in matrix.groups],
        strangers=[_strangers(strangers, ids) for strangers in matrix.strangers],
        connections=connections,
        not_simulated=NotSimulatedCounts(
            connections=sum(bool(connection["not_simulated"]) for connection in connections),
            left_out=matrix.left_out,
            vms=sorted(names.port(matrix.topology, port).name for port in matrix.population.unaddressed),
        ),
    )


def _is_worth_listing(connection: Connection) -> bool:
    """A network outside is listed because it differs from the one around it, even if nothing passes."""
    end = connection["source"] if connection["kind"] == "inward" else connection["destination"]
    is_exception = connection["kind"] != "between" and end != ANYWHERE
    return is_exception or any((connection["services"], connection["on_some_paths"], connection["not_simulated"]))


def _realm_names(matrix: Matrix) -> dict[str, str]:
    """After its routers, or else its networks. Names need not be unique, so the realm's UUID follows."""
    devices: dict[str, list[names.Named]] = {}
    for device, realm in matrix.population.realms.of.items():
        devices.setdefault(realm, []).append(names.device(matrix.topology, device))
    named = {realm: [device for device in own if device.kind == "router"] or own for realm, own in devices.items()}
    return {realm: f"{names.listing(sorted(map(str, own)))} ({realm[:8]})" for realm, own in named.items()}


def _group(matrix: Matrix, group: Group, identity: str, realm: str) -> DescribedGroup:
    topology = matrix.topology
    return DescribedGroup(
        id=identity,
        label=names.listing((member.name for member in group.members), 2),
        network=names.device(topology, group.device).name,
        realm=realm,
        security_groups=sorted(names.group(topology, one).name for one in security_groups.groups_of(topology, group.first.port)),
        members=[
            DescribedMember(name=one.name, port=one.port, address=one.address, floating_ips=list(one.floating)) for one in group.members
        ],
    )


def _strangers(strangers: Strangers, ids: dict[Group | Strangers, str]) -> DescribedStrangers:
    label = names.listing((member.name for group in strangers.groups for member in group.members), 2)
    return DescribedStrangers(id=ids[strangers], label=label, groups=[ids[group] for group in strangers.groups])


def _connections(matrix: Matrix, ids: dict[Group | Strangers, str]) -> Iterator[Connection]:
    for target, row in matrix.inward.items():
        yield from (_connection("inward", prefix, ids[target.group], target, access) for prefix, access in row.items())
    for target, senders in matrix.between.items():
        yield from (_connection("between", ids[party], ids[target.group], target, access) for party, access in senders.items())
    for group, row in matrix.outward.items():
        yield from (_connection("outward", ids[group], prefix, Target(group), access) for prefix, access in row.items())


def _connection(kind: Literal["inward", "between", "outward"], source: str, destination: str, target: Target, access: Access) -> Connection:
    return Connection(
        source=source,
        destination=destination,
        floating_ip=target.floating,
        kind=kind,
        services=access.reaches.words(),
        on_some_paths=access.partly.words(),
        not_simulated=access.unknown.words(),
        reason=access.why_unknown,
    )
