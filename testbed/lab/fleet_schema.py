# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The keys of a fleet file: testbed/lab/fleets/NAME.yml, or a file given by its path. fleet.py has an example and the defaults."""

from __future__ import annotations

from typing import Annotated, Literal

from msgspec import UNSET, Meta, UnsetType

from lab.collection import OneOrMore, Strict

Name = Annotated[str, Meta(min_length=1, max_length=60)]
Version = Annotated[str, Meta(pattern=r"^[0-9]+(\.[0-9]+){1,3}$", description="a version such as 5.2.2, in quotes where it has one dot")]
Prefix = Annotated[str, Meta(pattern=r"^[0-9]+(\.[0-9]+){3}/[0-9]+$", description="a network such as 198.51.100.0/24")]
PerRack = OneOrMore[Annotated[int, Meta(ge=0, le=210)]]


class Hosts(Strict):
    zookeeper: PerRack = []
    cassandra: PerRack = []
    api: PerRack = []
    neutron: PerRack = []
    gateway: PerRack = []
    compute: PerRack = []
    time: PerRack = []


class TunnelZone(Strict):
    name: Name = ""
    type: Literal["vxlan", "gre"] | UnsetType = UNSET
    udp_port: Annotated[int, Meta(ge=1, le=65535)] | UnsetType = UNSET


class Speaker(Strict):
    name: Name = ""
    asn: Annotated[int, Meta(ge=1, le=4294967295)] | UnsetType = UNSET
    advertise: OneOrMore[Prefix] = []


class FleetFile(Strict):
    name: Name
    generation: Literal["legacy", "v5"]
    hosts: Hosts
    version: Version = ""
    racks: Annotated[int, Meta(ge=1, le=16)] | UnsetType = UNSET
    spines: Annotated[int, Meta(ge=0, le=8)] = 0
    routed_hosts: bool = False
    vms: Annotated[int, Meta(ge=0, le=50)] | UnsetType = UNSET
    tunnels: Literal["kernel", "openvswitch"] | UnsetType = UNSET
    contained_gateways: bool = False
    wrong_clocks: dict[str, Annotated[int, Meta(ge=-86400, le=86400)]] = {}
    tunnel_zone: TunnelZone | UnsetType = UNSET
    provider_router: Speaker | UnsetType = UNSET
    upstream: Speaker | UnsetType = UNSET
