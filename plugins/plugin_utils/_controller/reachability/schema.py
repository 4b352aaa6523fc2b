# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The types of the reachability matrix. The module reachability_info documents their fields, and calls a crowded fan-out a "transit"."""

from __future__ import annotations

from typing import Literal, TypedDict

from ..topology.symbolic.receivers import ReceiverKind

Result = Literal["answered", "on_some_paths", "without_reply", "one_way"]


class PortOwner(TypedDict):
    """The VM ("server"), project and routers that a port belongs to."""

    server: str | None
    server_name: str | None
    project: str | None
    project_name: str | None
    routers: list[str]


class Vm(PortOwner):
    """A sender: one fixed address of a VM."""

    name: str
    port: str
    address: str
    network: str


class Networks(TypedDict):
    """A set of addresses: the prefixes in "addresses" without those in "excepted"."""

    addresses: list[str]
    excepted: list[str]


class Traffic(Networks):
    """The services that pass from or to a set of addresses."""

    result: Result
    services: list[str]


class FromVms(TypedDict):
    """The services that a group of VMs can reach at a destination."""

    vms: list[str]
    result: Result
    services: list[str]


class FromFanOut(Traffic):
    """The traffic that a destination accepts from a transit."""

    transit: str


class Destination(Networks, PortOwner):
    """A receiver at one of its addresses, with the senders that can reach it."""

    name: str
    kind: ReceiverKind
    id: str
    from_outside: list[Traffic]
    from_vms: list[FromVms]
    from_transits: list[FromFanOut]


class ToFanOut(Traffic):
    """The traffic that reaches a transit from a group of VMs, with their source addresses after NAT."""

    vms: list[str]
    seen_as: list[str]


class LargeFanOut(TypedDict):
    """A transit: a place where many senders meet many destinations, such as a public network."""

    id: str
    senders: list[ToFanOut]


class Unknown(TypedDict):
    """Connections that could not be simulated, with their senders and the reason."""

    sources: list[str]
    connections: list[str]
    reason: str


class Matrix(TypedDict):
    """The reachability matrix: which senders can reach each destination."""

    vms: list[Vm]
    destinations: list[Destination]
    transits: list[LargeFanOut]
    not_outside: list[str]
    private_networks: dict[str, list[str]]
    not_simulated: list[Unknown]
    unaddressed: list[str]
    left_out: list[str]
    assumed_up: list[str]
