# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Bridges and routers, with their ports, tables, DHCP and BGP."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable
from functools import cached_property
from typing import Annotated, Literal

from msgspec import Struct, field

from .....module_utils._host.bgp import vtysh_neighbors
from ...network.ip import parse_network
from ...schema import SET_LATER
from .fields import ADMIN_STATE, NAME, PROJECT, Keys, PartOf, ip_address, ip_prefix, lower, mac_address, named, positive
from .partial_collections import PartialListing, unread

_IN_FILTER = Keys("inbound_filter_id", "inboundFilter", "inboundFilterId")
_OUT_FILTER = Keys("outbound_filter_id", "outboundFilter", "outboundFilterId")


def _port_kind(type_name: str) -> str:
    """Reduce BridgePort (NSDB up to 2015.06), ExteriorBridge (the API before 2014.11) or Bridge to "bridge"; other kinds likewise."""
    return str.lower(type_name).removeprefix("exterior").removeprefix("interior").removesuffix("port")


def _count(values: list[object] | str) -> int:
    """Count the UUIDs in a list. Older records have only the last one, as a string."""
    return 1 if isinstance(values, str) else len(values)


_IN_MIRRORS = Keys("inbound_mirror_ids", "", "inboundMirrorIds", _count)
_OUT_MIRRORS = Keys("outbound_mirror_ids", "", "outboundMirrorIds", _count)
_QOS_POLICY = Keys("qos_policy_id", "", "qosPolicyId")


def _route_type(type_name: str) -> str | None:
    """Normalise a route's type to lower case. NSDB's "PORT" is the type that the API calls "normal"."""
    return "normal" if type_name == "PORT" else lower(type_name)


def _next_hop(address: str) -> str | None:
    """Validate a route's next hop, and return None for the two values that mean "no gateway".

    MidoNet 2015.06 stores both values, and agents treat them alike (Router.getNextHopMac).
    """
    return None if address in ("0.0.0.0", "255.255.255.255") else ip_address(address)


class BgpSession(Struct):
    """A session as the daemon reports it."""

    address: Annotated[str, "The peer's address."]
    state: Annotated[str | None, "Its state in lower case."]


def _bgp_sessions(status: str) -> list[BgpSession] | None:
    """Parse the BGP daemon's neighbour status, in vtysh's format, into sessions. Return None if the text is empty."""
    if not status:
        return None
    neighbours = vtysh_neighbors.parse(str.removesuffix(status, "\n") + "\n").data
    return [BgpSession(neighbour["address"], neighbour["state"]) for neighbour in neighbours]


class BgpNetwork(Struct):
    """A network to be announced."""

    id: Annotated[str, "UUID.", named("id")]
    network: Annotated[
        str,
        "The network in CIDR notation.",
        Keys("subnet", "nwPrefix/prefixLength", "subnetAddress/subnetLength|nwPrefix/prefixLength", ip_prefix),
    ]


class BgpPeer(Struct, eq=False):
    """A BGP peer. It belongs to a router in 5.x, and to a port up to 2015.06."""

    id: Annotated[str, "UUID.", named("id")]
    address: Annotated[str, "The peer's address.", Keys("address", "peerAddr", "address|peerAddr", ip_address)]
    router_id: Annotated[str | None, "UUID of its router (5.x).", Keys("router_id")] = None
    port_id: Annotated[str | None, "UUID of its port (2015.06).", Keys(legacy="portId")] = None
    local_as: Annotated[int | None, "Local AS number (2015.06; in 5.x it is the router's).", named("localAS")] = None
    remote_as: Annotated[int | None, "The peer's AS number.", Keys("as_number", "peerAS", "asNumber|peerAS")] = None
    keepalive_s: Annotated[int | None, "Keepalive interval, in seconds; null: the default.", Keys("keep_alive", "", "keepAlive")] = None
    hold_time_s: Annotated[int | None, "Hold time, in seconds; null: the default.", Keys("hold_time", "", "holdTime")] = None
    connect_retry_s: Annotated[int | None, "Seconds between attempts; null: the default.", Keys("connect_retry", "", "connectRetry")] = None
    password: Annotated[bool, "The session has a password.", Keys("password", "", "password", bool, is_secret=True)] = False
    status: Annotated[str | None, "The status reported by the daemon (2015.06).", Keys("", "bgpStatus", "status")] = None
    bgp_networks: Annotated[PartialListing[BgpNetwork], "What is announced to it (2015.06)."] = unread("the networks of a BGP peer")


PortRole = Literal["vm", "link", "uplink", "trunk", "dhcp", "monitor", "container", "segment"]


class Port(Struct, eq=False):
    """A port of a bridge or router."""

    id: Annotated[str, "UUID.", named("id")]
    kind: Annotated[str, "router, bridge or vxlan.", Keys("", "type", "type", _port_kind, is_text=True), PartOf("vteps", "vxlan")]
    device_id: Annotated[str, "UUID of its router or bridge.", Keys("network_id|router_id", "device_id", "deviceId")]
    peer_id: Annotated[str | None, "UUID of the port at the other end of its link.", Keys("peer_id", "peerId", "peerId")] = None
    host_id: Annotated[str | None, "UUID of the host that it is bound to.", Keys("host_id", "hostId", "hostId")] = None
    interface: Annotated[
        str | None, "Interface that it is bound to.", Keys("interface_name", "interfaceName", "interfaceName", is_text=True)
    ] = None
    vif: Annotated[str | None, "UUID of the Neutron port.", Keys("vif_id", "properties.vif_id", "vifId")] = None
    project: Annotated[str | None, "The project of its Neutron port, or else of its device."] = None
    server: Annotated[str | None, "UUID of the VM that Neutron has attached it to."] = None
    admin_up: Annotated[bool, "It is enabled.", ADMIN_STATE] = True
    active: Annotated[bool | None, "Its agent has plugged it in; null if not reported.", Keys(api="active")] = None
    mac: Annotated[str | None, "MAC address of a router's port.", Keys("port_mac", "hwAddr", "portMac", mac_address)] = None
    address: Annotated[str | None, "IP address of a router's port.", Keys("port_address", "portAddr", "portAddress", ip_address)] = None
    network: Annotated[str | None, "Its network.", Keys("", "nwAddr/nwLength", "networkAddress/networkLength", ip_prefix)] = None
    vlan: Annotated[int | None, "VLAN of a bridge's port.", Keys("vlan_id", "vlanId", "vlanId", positive)] = None
    in_filter: Annotated[str | None, "UUID of the chain for packets from the port.", _IN_FILTER] = None
    out_filter: Annotated[str | None, "UUID of the chain for packets to the port.", _OUT_FILTER] = None
    tunnel_key: Annotated[
        int | None, "Its tunnel key; from 5.2 used only while inactive.", Keys("tunnel_key", "tunnelKey", "tunnelKey", positive)
    ] = None
    container_id: Annotated[str | None, "UUID of its service container.", Keys("service_container_id", "", "serviceContainerId")] = None
    vtep_id: Annotated[str | None, "UUID of the hardware VTEP that it leads to (5.x).", Keys("vtep_id", "", "vtepId")] = None
    insertions: Annotated[
        int, "Service insertions that its frames pass (count).", Keys("insertion_ids", "", "insertionIds", _count), PartOf("insertion")
    ] = 0
    served_insertions: Annotated[
        int, "Service insertions that it serves (count).", Keys("srv_insertion_ids", "", "serviceInsertionIds", _count), PartOf("insertion")
    ] = 0
    vni: Annotated[int | None, "VNI of its frames to a peered site.", Keys("vni", "", "rtrPortVni", positive), PartOf("peering")] = None
    peering_table: Annotated[
        dict[str, str] | None, "With a VNI, the address of the remote VTEP for each MAC address; null if it was not read."
    ] = None
    tunnel_address: Annotated[str | None, "Where it takes VXLAN from a peered site.", Keys("tunnel_ip", normalise=ip_address)] = None
    role: Annotated[PortRole, "What it is for, whether it is bound or not. A segment is a physical network other than the internet."] = "vm"
    qos_policy_id: Annotated[str | None, "UUID of its QoS policy.", _QOS_POLICY] = None
    in_mirrors: Annotated[int, "Mirrors before its inbound chain (count).", _IN_MIRRORS] = 0
    post_in_mirrors: Annotated[
        int, "Mirrors after its inbound chain (count).", Keys("post_in_filter_mirror_ids", "", "postInFilterMirrorIds", _count)
    ] = 0
    pre_out_mirrors: Annotated[
        int, "Mirrors before its outbound chain (count).", Keys("pre_out_filter_mirror_ids", "", "preOutFilterMirrorIds", _count)
    ] = 0
    out_mirrors: Annotated[int, "Mirrors after its outbound chain (count).", _OUT_MIRRORS] = 0
    bgp_sessions: Annotated[list[BgpSession] | None, "Sessions of its BGP daemon (5.x).", named("bgpStatus", _bgp_sessions)] = None

    # Set by Topology.link(). peer is None if the peer port was not read, even when peer_id is set.
    device: Device = SET_LATER
    peer: Port | None = None

    def __post_init__(self) -> None:
        if self.kind == "vxlan":  # no agent plugs it in, so every source has it as inactive, although it works
            self.active = None

    @property
    def filters(self) -> list[str]:
        """The UUIDs of the port's inbound and outbound chains, omitting any that is not set."""
        return list(filter(None, (self.in_filter, self.out_filter)))

    @property
    def mirrors_on_entry(self) -> int:
        """The number of mirrors that see a packet on its way through this port and its device."""
        return self.in_mirrors + self.post_in_mirrors + self.device.in_mirrors + self.device.out_mirrors

    @property
    def mirrors_on_exit(self) -> int:
        """The number of mirrors that see a packet that leaves a device by this port."""
        return self.pre_out_mirrors + self.out_mirrors

    @property
    def may_mark(self) -> bool:
        """Whether a QoS policy may set the DSCP bits of packets that enter here. Only bridge ports apply one (MidoNet's BridgePort)."""
        return isinstance(self.device, Bridge) and bool(self.qos_policy_id or self.device.qos_policy_id)

    @property
    def is_bound(self) -> bool:
        """Whether packets leave the virtual topology here: the port is bound to a host interface, or is a VXLAN port."""
        return bool(self.host_id and self.interface) or self.kind == "vxlan"

    @property
    def is_active(self) -> bool:
        """Whether the port is bound and not known to be inactive. Some releases do not report the active state."""
        return self.is_bound and self.active is not False

    @property
    def leaves_cloud(self) -> bool:
        """Whether this is a bound router port that leads out of the cloud. The ports of MidoNet's own services stay inside."""
        return self.kind == "router" and self.is_bound and self.role in ("uplink", "segment")

    @property
    def is_uplink(self) -> bool:
        """Whether the port leads out of the cloud, and on to the internet."""
        return self.is_bound and self.role == "uplink"


class Device(Struct, eq=False):
    """What bridges and routers have in common."""

    id: Annotated[str, "UUID.", named("id")]
    name: Annotated[str | None, "Name.", NAME] = None
    project: Annotated[str | None, "Its project.", PROJECT] = None
    admin_up: Annotated[bool | None, "It is enabled.", ADMIN_STATE] = None
    in_filter: Annotated[str | None, "UUID of the inbound chain.", _IN_FILTER] = None
    out_filter: Annotated[str | None, "UUID of the outbound chain.", _OUT_FILTER] = None
    in_mirrors: Annotated[int, "Mirrors of the packets that enter it (count).", _IN_MIRRORS] = 0
    out_mirrors: Annotated[int, "Mirrors of the packets that leave it (count).", _OUT_MIRRORS] = 0
    ports: PartialListing[Port] = unread("the list of ports")

    @property
    def filters(self) -> list[str]:
        """The UUIDs of the device's own chains, excluding the chains of its ports."""
        return list(filter(None, (self.in_filter, self.out_filter)))


class Route(Struct):
    """A route of a virtual router."""

    router_id: str
    type: Annotated[
        str,
        "normal, blackhole, reject, local or fip64.",
        Keys("next_hop", "nextHop", "type", _route_type, is_text=True),
        PartOf("fip64", "fip64"),
    ]
    destination: Annotated[
        str, "Destination network.", Keys("dst_subnet", "dstNetworkAddr/dstNetworkLength", "dstNetworkAddr/dstNetworkLength", ip_prefix)
    ]
    source: Annotated[
        str, "Source network.", Keys("src_subnet", "srcNetworkAddr/srcNetworkLength", "srcNetworkAddr/srcNetworkLength", ip_prefix)
    ] = "0.0.0.0/0"
    id: Annotated[str | None, "UUID; a learned route may have none.", named("id")] = None
    gateway: Annotated[str | None, "Next hop, if any.", Keys("next_hop_gateway", "nextHopGateway", "nextHopGateway", _next_hop)] = None
    port_id: Annotated[str | None, "UUID of the outgoing port.", Keys("next_hop_port_id", "nextHopPort", "nextHopPort")] = None
    weight: Annotated[int, "Weight; the lowest wins.", named("weight")] = 0
    learned: Annotated[bool | None, "It came from BGP; null if not reported.", named("learned")] = None


class RouterArpEntry(Struct):
    """A neighbour that a router has resolved by ARP."""

    address: Annotated[str, "IP address.", Keys("key", "key", normalise=ip_address)]
    mac: Annotated[str, "MAC address.", Keys("value", "value", normalise=mac_address)]
    is_trusted: Annotated[bool, "It is so recent that the router uses it without asking again."] = False


class Router(Device, eq=False):
    """A virtual router."""

    asn: Annotated[int | None, "AS number; null when it has none, and before 5.0.", Keys("as_number", "", "asNumber", positive)] = None
    redirect_filter: Annotated[
        str | None, "UUID of the chain before the inbound one.", Keys("local_redirect_chain_id", "", "localRedirectChainId")
    ] = None
    forward_filter: Annotated[str | None, "UUID of the chain before the outbound one.", Keys("forward_chain_id", "", "forwardChainId")] = (
        None
    )
    balancer_id: Annotated[str | None, "UUID of its load balancer.", Keys("load_balancer_id", "loadBalancer", "loadBalancerId")] = None
    routes: Annotated[PartialListing[Route], "Its routes, with those of its ports and those from BGP."] = unread("a router's routes")
    arp_table: Annotated[PartialListing[RouterArpEntry], "Its ARP table; only NSDB has it."] = unread("a router's ARP table")
    bgp_peers: Annotated[PartialListing[BgpPeer], "Its BGP peers (5.x)."] = unread("a router's BGP peers")
    bgp_networks: Annotated[PartialListing[BgpNetwork], "What it announces (5.x)."] = unread("a router's BGP networks")

    @property
    def in_filters(self) -> list[str]:
        """The UUIDs of the chains that run before routing, in order."""
        return list(filter(None, (self.redirect_filter, self.in_filter)))

    @property
    def out_filters(self) -> list[str]:
        """The UUIDs of the chains that run after routing, in order."""
        return list(filter(None, (self.forward_filter, self.out_filter)))

    @property
    def filters(self) -> list[str]:
        """The UUIDs of the router's own chains, in the order in which they run."""
        return [*self.in_filters, *self.out_filters]


class HostRoute(Struct):
    """A route that DHCP gives to VMs."""

    destination: Annotated[str, "Destination network.", Keys("dst_subnet", "rtDstSubnet", "destinationPrefix/destinationLength", ip_prefix)]
    gateway: Annotated[str | None, "Next hop.", Keys("gateway", "gateway", "gatewayAddr")] = None


class DhcpOption(Struct):
    """A DHCP option that replaces the subnet's for one VM."""

    name: Annotated[str, "Its name or code.", Keys("name", "optName", "optName", is_text=True)] = ""
    value: Annotated[str, "Its value; *** unless it is a small number or made of addresses.", Keys("value", "optValue", "optValue")] = ""


class Lease(Struct):
    """A VM's DHCP entry."""

    bridge_id: str
    mac: Annotated[str, "The VM's MAC address.", Keys("mac", "mac", "macAddr", mac_address)]
    address: Annotated[str | None, "Its address.", Keys("ip_address", "ip", "ipAddr", ip_address)] = None
    name: Annotated[str | None, "Its name.", NAME] = None
    options: Annotated[list[DhcpOption], "Its extra options.", Keys("extra_dhcp_opts", "extraDhcpOpts", "extraDhcpOpts")] = field(
        default_factory=list
    )


class Subnet(Struct, eq=False, dict=True):
    """A bridge's DHCP subnet."""

    bridge_id: str
    network: Annotated[str, "The network in CIDR notation.", Keys("subnet_address", "subnetAddr", "subnetPrefix/subnetLength", ip_prefix)]
    gateway: Annotated[str | None, "Default gateway.", Keys("default_gateway", "defaultGateway", "defaultGateway")] = None
    server: Annotated[str | None, "Address of the DHCP server.", Keys("server_address", "serverAddr", "serverAddr")] = None
    dns_servers: Annotated[list[str], "Name servers.", Keys("dns_server_address", "dnsServerAddrs", "dnsServerAddrs")] = field(
        default_factory=list
    )
    mtu: Annotated[int | None, "MTU, in bytes; null: the agent's.", Keys("interface_mtu", "interfaceMTU", "interfaceMTU", positive)] = None
    enabled: Annotated[bool, "It is enabled.", named("enabled")] = True
    routes: Annotated[list[HostRoute], "Option 121.", Keys("opt121_routes", "opt121Routes", "opt121Routes")] = field(default_factory=list)
    leases: Annotated[PartialListing[Lease], "Its entries."] = unread("a subnet's DHCP entries")

    @cached_property
    def leases_by_mac(self) -> dict[str, Lease]:
        """The DHCP entries by MAC address. Raises NotRead unless all entries were read.

        If a MAC address has several entries, the first is kept, because that is the one that the agent uses.
        """
        return {lease.mac: lease for lease in reversed(self.leases.all())}


class MacEntry(Struct):
    """An entry in a bridge's MAC table."""

    bridge_id: str
    mac: Annotated[str, "MAC address.", Keys("key", "key", "macAddr", mac_address)]
    port_id: Annotated[str, "UUID of the port that it is behind.", Keys("value", "value", "portId")]
    vlan: Annotated[int | None, "VLAN; null if it is untagged.", Keys("vlan", "vlan", "vlanId", positive)] = None


class ArpEntry(Struct):
    """An entry in a bridge's ARP table."""

    bridge_id: str
    address: Annotated[str, "IP address.", Keys("key", "key", "ip", ip_address)]
    mac: Annotated[str, "MAC address.", Keys("value", "value", "mac", mac_address)]


class Bridge(Device, eq=False, dict=True):
    """A virtual switch: a Neutron network."""

    qos_policy_id: Annotated[str | None, "UUID of the QoS policy for its ports that have none.", _QOS_POLICY] = None
    subnets: Annotated[PartialListing[Subnet], "Its DHCP subnets."] = unread("a network's DHCP settings")
    mac_table: Annotated[PartialListing[MacEntry], "Its MAC table."] = unread("a network's MAC table")
    arp_table: Annotated[PartialListing[ArpEntry], "Its ARP table."] = unread("a network's ARP table")
    router_ports: PartialListing[Port] = unread("the list of ports")  # the router ports that are linked to this bridge

    def ipv6_subnets(self) -> list[Subnet]:
        """Return the bridge's IPv6 subnets, which 5.x stores among the DHCP subnets.

        Raises:
            NotRead: The subnets were not read in full.
        """
        return [subnet for subnet in self.subnets.all() if parse_network(subnet.network).version == 6]

    def port_of_mac(self, mac: str) -> str | None:
        """Look up a MAC address among the MAC table's untagged entries, and return the port's UUID or None.

        Raises:
            NotRead: The MAC table was not read in full.
        """
        return self._ports_by_mac.get(mac)

    def mac_of_address(self, address: str) -> str | None:
        """Look up an IP address in the bridge's ARP table, and return its MAC address or None.

        Raises:
            NotRead: The ARP table was not read in full.
        """
        return self._macs_by_address.get(address)

    def replace_arp_entries(self, entries: Iterable[ArpEntry]) -> None:
        """Replace the entries of the ARP table, and forget what was looked up in it."""
        self.arp_table.fill(entries, self.arp_table.is_whole)
        for name in ("conflicting_addresses", "_macs_by_address"):
            vars(self).pop(name, None)

    @cached_property
    def conflicting_addresses(self) -> set[str]:
        """The MAC and IP addresses that have conflicting entries in the bridge's MAC or ARP table, as happens after a failover."""
        entries = {(entry.mac, entry.port_id) for entry in self.mac_table.known}
        entries |= {(entry.address, entry.mac) for entry in self.arp_table.known}
        entry_counts = Counter(address for address, _port_or_mac in entries)
        return {address for address, count in entry_counts.items() if count > 1}

    def router_port_with(self, address: str | None) -> Port | None:
        """Return the first router port linked to this bridge that has the given IP or MAC address, or None.

        Raises:
            NotRead: The ports were not read in full.
        """
        return self._router_ports_by_address.get(address)

    @cached_property
    def _ports_by_mac(self) -> dict[str, str]:
        """The untagged entries of the MAC table, as {MAC address: port UUID}."""
        return {entry.mac: entry.port_id for entry in self.mac_table.all() if not entry.vlan}

    @cached_property
    def _macs_by_address(self) -> dict[str, str]:
        return {entry.address: entry.mac for entry in self.arp_table.all()}

    @cached_property
    def _router_ports_by_address(self) -> dict[str | None, Port]:
        """The linked router ports, keyed by both IP and MAC address. If two share an address, the first wins."""
        return {address: port for port in reversed(self.router_ports.all()) for address in (port.address, port.mac) if address}
