# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The shape of the matrix. The module reachability_info documents the fields, in which a crowded fan-out is a "transit"."""

from __future__ import annotations

from typing import Literal, TypedDict

from .receivers import ReceiverKind

Result = Literal["answered", "on_some_paths", "without_reply", "one_way"]


class PortOwner(TypedDict):
    server: str | None
    server_name: str | None
    project: str | None
    project_name: str | None
    routers: list[str]


class Vm(PortOwner):
    name: str
    port: str
    address: str
    network: str


class Networks(TypedDict):
    addresses: list[str]
    excepted: list[str]


class Traffic(Networks):
    result: Result
    services: list[str]


class FromVms(TypedDict):
    vms: list[str]
    result: Result
    services: list[str]


class FromFanOut(Traffic):
    transit: str


class Destination(Networks, PortOwner):
    name: str
    kind: ReceiverKind
    id: str
    from_outside: list[Traffic]
    from_vms: list[FromVms]
    from_transits: list[FromFanOut]


class ToFanOut(Traffic):
    vms: list[str]
    seen_as: list[str]


class LargeFanOut(TypedDict):
    id: str
    senders: list[ToFanOut]


class Unknown(TypedDict):
    sources: list[str]
    connections: list[str]
    reason: str


class Matrix(TypedDict):
    vms: list[Vm]
    destinations: list[Destination]
    transits: list[LargeFanOut]
    not_outside: list[str]
    private_networks: dict[str, list[str]]
    not_simulated: list[Unknown]
    unaddressed: list[str]
    left_out: list[str]
    assumed_up: list[str]
