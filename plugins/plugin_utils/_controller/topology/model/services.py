# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The plain kinds of object, such as load balancers and service containers: their model classes, and their declarations in Services."""

from __future__ import annotations

import re
from typing import Annotated, Any

from msgspec import Struct, field

from .fields import ADMIN_STATE, NAME, Keys, PartOf, ip_address, lower, named, positive
from .kinds import Kind, KindCatalog, catalog_of

_MAX_MESSAGE_LENGTH = 500  # characters; a VPN container's status message is the whole output of `ipsec whack --status`
_NO_LIMIT = 2**63 - 1
_BALANCER_LISTS = "the lists of load balancers"
_ADDRESS = r"[0-9]{1,3}(?:\.[0-9]{1,3}){3}"
_PREFIX = rf"{_ADDRESS}/[0-9]{{1,2}}"
# LOCAL===ADDRESS---NEXT HOP...PEER===REMOTE; ... eroute owner: #N. The owner is the security association in use, and 0 without one.
_TUNNEL = re.compile(
    rf" (?P<local>{_PREFIX})===(?P<address>{_ADDRESS})\S*?\.\.\.(?P<peer>{_ADDRESS})\S*?===(?P<remote>{_PREFIX});"
    r".* owner: #(?P<owner>[0-9]+)"
)


class VpnTunnel(Struct, frozen=True):
    """An IPsec tunnel between two subnets, as its container reports it."""

    local: Annotated[str, "The subnet on this side."]
    address: Annotated[str, "The public address of this side."]
    peer: Annotated[str, "The public address of the other side."]
    remote: Annotated[str, "The subnet on the other side."]
    is_up: Annotated[bool, "It has a security association."]


def _truncate_message(message: str) -> str | None:
    """Truncate a container's status message, or return None if it is empty."""
    return message[:_MAX_MESSAGE_LENGTH] or None


def _tunnels(message: str) -> list[VpnTunnel]:
    """Extract the tunnels from a VPN container's status message, which is the output of libreswan's `ipsec whack --status`."""
    matches = filter(None, (_TUNNEL.search(line[:_MAX_MESSAGE_LENGTH]) for line in message.splitlines()))
    return [VpnTunnel(match["local"], match["address"], match["peer"], match["remote"], is_up=match["owner"] != "0") for match in matches]


def _packet_limit(packets: int) -> int | None:
    """Return a trace request's packet limit, or None for the value that MidoNet uses to mean unlimited."""
    return None if packets == _NO_LIMIT else packets


def _seconds(milliseconds: int) -> float:
    return milliseconds / 1000


def _connection_state(state: str) -> str:
    """Normalise NSDB's "VTEP_CONNECTED" and the API's "CONNECTED" to "connected"."""
    return str.lower(state).removeprefix("vtep_")


class LoadBalancer(Struct):
    """A router's load balancer."""

    id: Annotated[str, "UUID.", named("id")]
    admin_up: Annotated[bool, "It is enabled.", ADMIN_STATE] = False


class Pool(Struct):
    """The back ends of a VIP."""

    id: Annotated[str, "UUID.", named("id")]
    admin_up: Annotated[bool, "It is enabled.", ADMIN_STATE] = False
    balancer_id: Annotated[str | None, "UUID of its load balancer.", Keys("load_balancer_id", "loadBalancerId", "loadBalancerId")] = None
    monitor_id: Annotated[str | None, "UUID of its health monitor.", Keys("health_monitor_id", "healthMonitorId", "healthMonitorId")] = None
    mapping_status: Annotated[
        str | None, "active while its version 1 monitor runs.", Keys("mapping_status", "mappingStatus", "", lower, is_text=True)
    ] = None


class HealthMonitor(Struct):
    """The settings for checking the members of pools."""

    id: Annotated[str, "UUID.", named("id")]
    admin_up: Annotated[bool, "It is enabled.", ADMIN_STATE] = False


class _PoolEndpoint(Struct):
    """The fields that VIPs and pool members have in common."""

    id: Annotated[str, "UUID.", named("id")]
    admin_up: Annotated[bool, "It is enabled.", ADMIN_STATE] = False
    pool_id: Annotated[str | None, "UUID of its pool.", Keys("pool_id", "poolId", "poolId")] = None
    address: Annotated[str | None, "Its address.", named("address")] = None
    port: Annotated[int, "Its TCP port.", Keys("protocol_port", "protocolPort", "protocolPort")] = 0


class Vip(_PoolEndpoint):
    """An address and port that a load balancer listens on."""


class PoolMember(_PoolEndpoint):
    """A back end in a pool."""

    weight: Annotated[int, "Its share of the connections.", named("weight")] = 0
    status: Annotated[str, "Its status in lower case: inactive if its health monitor fails.", named("status", lower, is_text=True)] = (
        "active"
    )
    status_by_host: Annotated[
        dict[str, str] | None, "With a version 2 monitor, the reports by host UUID. An agent reads only those of its own host."
    ] = None


class Container(Struct):
    """A service container (5.x): a health monitor, a VPN or a BGP daemon."""

    id: Annotated[str, "UUID.", named("id")]
    kind: Annotated[
        str | None, "Its service type: haproxy, ipsec or quagga.", Keys("service_type", "", "serviceType", lower, is_text=True)
    ] = None
    port_id: Annotated[str | None, "UUID of its router port.", Keys("port_id", "", "portId")] = None
    host_id: Annotated[str | None, "UUID of the host that it is scheduled on, if any.", Keys(api="hostId")] = None
    status: Annotated[
        str | None,
        "running, starting, stopping, error, or stopped (also if no host reports on it); null without a port.",
        Keys("status_code", "", "statusCode", lower, is_text=True),
    ] = None
    message: Annotated[str | None, "The start of its status message.", Keys("status_message", "", "statusMessage", _truncate_message)] = (
        None
    )
    tunnels: Annotated[list[VpnTunnel], "The tunnels of a VPN.", Keys("status_message", "", "statusMessage", _tunnels)] = field(
        default_factory=list
    )


class QosPolicy(Struct):
    """A set of bandwidth limits and DSCP marks for ports (5.4 and later)."""

    id: Annotated[str, "UUID.", named("id")]
    name: Annotated[str | None, "Name.", NAME] = None


class BandwidthLimit(Struct):
    """A rule of a QoS policy that limits what a VM sends."""

    id: Annotated[str, "UUID.", named("id")]
    policy_id: Annotated[str | None, "UUID of its policy.", Keys("policy_id")] = None
    max_kbps: Annotated[int | None, "The rate, in kbit/s.", Keys("max_kbps")] = None


class TraceRequest(Struct):
    """A request to log what agents do with some packets."""

    id: Annotated[str, "UUID.", named("id")]
    name: Annotated[str | None, "Name.", NAME] = None
    device_kind: Annotated[str | None, "port, bridge or router.", Keys("", "deviceType", "deviceType", lower, is_text=True)] = None
    device_id: Annotated[str | None, "UUID of the device.", Keys("port_id|network_id|router_id", "deviceId", "deviceId")] = None
    created_s: Annotated[
        float | None,
        "When it was created, in seconds since 1970-01-01 UTC.",
        Keys("create_timestamp_ms", "creationTimestampMs", "creationTimestampMs", _seconds),
    ] = None
    limit: Annotated[int | None, "Maximum packets to trace (count); null: no limit.", named("limit", _packet_limit)] = None
    enabled: Annotated[bool, "It is enabled.", Keys("enabled", "enabledRule", "enabled", bool)] = False


class VtepBinding(Struct):
    """The link between a VLAN on a switch's port and a virtual network."""

    network_id: Annotated[str, "UUID of the network.", Keys("network_id")]
    port_name: Annotated[str, "Name of the switch's port.", Keys("port_name", is_text=True)] = ""
    vlan: Annotated[int | None, "VLAN; null if it is untagged.", Keys("vlan_id", normalise=positive)] = None


class Vtep(Struct):
    """A hardware switch that connects physical servers to virtual networks."""

    address: Annotated[str, "Its management address.", Keys("management_ip", "", "managementIp", ip_address), PartOf("vteps")]
    id: Annotated[str, "UUID; up to 2015.06, its management address.", named("id")] = ""
    port: Annotated[int | None, "The TCP port of its OVSDB server.", Keys("management_port", "", "managementPort")] = None
    zone_id: Annotated[str | None, "UUID of its tunnel zone.", Keys("tunnel_zone_id", "", "tunnelZoneId")] = None
    bindings: Annotated[list[VtepBinding], "Its bindings; not read from the API.", Keys("bindings")] = field(default_factory=list)
    state: Annotated[
        str | None,
        "MidoNet's connection to it: connected, disconnected or error.",
        Keys("state", "", "connectionState", _connection_state, is_text=True),
    ] = None
    name: Annotated[str | None, "The name that it reports.", NAME] = None
    tunnel_addresses: Annotated[list[str], "The addresses that it reports for tunnels.", Keys("tunnel_addresses", "", "tunnelIpAddrs")] = (
        field(default_factory=list)
    )

    def __post_init__(self) -> None:
        self.id = self.id or self.address

    def __str__(self) -> str:
        return f"hardware VTEP {self.name or self.address}"


class Services(Struct, eq=False, kw_only=True):
    """The catalogs of the plain kinds of object, which Topology inherits. NSDB is read in this order."""

    balancers: Annotated[KindCatalog[LoadBalancer], "Load balancers."] = catalog_of(
        Kind(LoadBalancer, node="LoadBalancer", noun="load balancer", legacy_folder="load_balancers", api_path="/load_balancers"),
        label=_BALANCER_LISTS,
    )
    pools: Annotated[KindCatalog[Pool], "The pools of load balancers."] = catalog_of(
        Kind(Pool, node="Pool", noun="pool", legacy_folder="pools", api_path="/pools"), label=_BALANCER_LISTS
    )
    vips: Annotated[KindCatalog[Vip], "The virtual addresses of load balancers."] = catalog_of(
        Kind(Vip, node="Vip", noun="VIP", legacy_folder="vips", api_path="/vips"), label=_BALANCER_LISTS
    )
    pool_members: Annotated[KindCatalog[PoolMember], "The members of the pools."] = catalog_of(
        Kind(PoolMember, node="PoolMember", noun="pool member", legacy_folder="pool_members", api_path="/pool_members"),
        label=_BALANCER_LISTS,
    )
    health_monitors: Annotated[KindCatalog[HealthMonitor], "The health monitors of pools; not read from the API."] = catalog_of(
        Kind(HealthMonitor, node="HealthMonitor", noun="health monitor", legacy_folder="health_monitors")
    )
    containers: Annotated[KindCatalog[Container], "Service containers (5.x)."] = catalog_of(
        Kind(Container, node="ServiceContainer", noun="service container", api_path="/service_containers")
    )
    qos_policies: Annotated[KindCatalog[QosPolicy], "QoS policies; not read from the API."] = catalog_of(
        Kind(QosPolicy, node="QosPolicy", noun="QoS policy", is_in_every_part=True), label="the list of QoS policies"
    )
    bandwidth_limits: Annotated[KindCatalog[BandwidthLimit], "The bandwidth limits of QoS policies; not read from the API."] = catalog_of(
        Kind(BandwidthLimit, node="QosRuleBandwidthLimit", noun="bandwidth limit", is_in_every_part=True)
    )
    traces: Annotated[KindCatalog[TraceRequest], "Trace requests."] = catalog_of(
        Kind(TraceRequest, node="TraceRequest", noun="trace request", legacy_folder="traces", api_path="/traces", is_in_every_part=True)
    )
    vteps: Annotated[KindCatalog[Vtep], "Hardware VTEPs."] = catalog_of(
        Kind(Vtep, node="Vtep", noun="hardware VTEP", api_path="/vteps", is_in_every_part=True)
    )

    @property
    def kind_catalogs(self) -> dict[str, KindCatalog[Any]]:
        """The catalogs of all plain kinds by field name, such as "pools"."""
        values = {name: getattr(self, name) for name in self.__struct_fields__}
        return {name: value for name, value in values.items() if isinstance(value, KindCatalog)}
