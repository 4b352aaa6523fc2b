# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Rule chains, which implement security groups and NAT, and the address and port groups that rules refer to."""

from __future__ import annotations

from collections.abc import Sequence
from functools import cached_property
from typing import Annotated, Any

from msgspec import Struct, field

from ...network.ip import is_ipv4
from ...schema import SET_LATER
from .fields import NAME, PROJECT, InvertedBy, Keys, ip_address, ip_prefix, lower, named, positive
from .partial_collections import PartialListing, unread

MAC_MASKS = {"source_mac": Keys("dl_src_mask", "ethSrcMask", "dlSrcMask"), "destination_mac": Keys("dl_dst_mask", "dlDstMask", "dlDstMask")}
INVERTS_ALL = InvertedBy("conjunction_inv", "conjunctionInv", "condInvert")


def _unsigned_byte(number: int) -> int:
    """Convert a signed byte to 0-255. MidoNet stores header fields in Java's signed types."""
    return number & 0xFF


def _unsigned_short(number: int) -> int:
    """Convert a signed Java short, as MidoNet stores it, to 0-65535."""
    return number & 0xFFFF


def _port_number(number: int) -> int:
    if not 0 <= number <= 0xFFFF:
        raise ValueError(f"{number} is no port")
    return number


def _port_range(bounds: dict[str, Any]) -> list[int | None] | None:
    """Convert {"start": …, "end": …} to [first, last], with None for an open end. Return None if neither bound is set."""
    first, last = dict.get(bounds, "start"), dict.get(bounds, "end")
    return None if first is None and last is None else [first, last]


class Condition(Struct, eq=False):
    """What a rule matches. A field that is null, false or empty matches everything."""

    ether_type: Annotated[
        int | None,
        "EtherType.",
        Keys("dl_type", "etherType", "dlType", _unsigned_short),
        InvertedBy("inv_dl_type", "invDlType", "invDlType"),
    ] = None
    source_mac: Annotated[
        str | None,
        "Source MAC address, with /mask if it has one.",
        Keys("dl_src", "ethSrc", "dlSrc", lower),
        InvertedBy("inv_dl_src", "invDlSrc", "invDlSrc"),
    ] = None
    destination_mac: Annotated[
        str | None,
        "Destination MAC address, likewise.",
        Keys("dl_dst", "ethDst", "dlDst", lower),
        InvertedBy("inv_dl_dst", "invDlDst", "invDlDst"),
    ] = None
    vlan: Annotated[int | None, "Outer VLAN tag.", named("vlan", positive)] = None
    untagged: Annotated[bool, "It matches only frames without a VLAN tag.", Keys("no_vlan", "", "noVlan")] = False
    protocol: Annotated[
        int | None,
        "IP protocol number.",
        Keys("nw_proto", "nwProto", "nwProto", _unsigned_byte),
        InvertedBy("nw_proto_inv", "nwProtoInv", "invNwProto"),
    ] = None
    tos: Annotated[
        int | None, "Type of service.", Keys("nw_tos", "nwTos", "nwTos", _unsigned_byte), InvertedBy("nw_tos_inv", "nwTosInv", "invNwTos")
    ] = None
    fragments: Annotated[
        str | None,
        "any, header, nonheader or unfragmented; null: the default.",
        Keys("fragment_policy", "fragmentPolicy", "fragmentPolicy", lower, is_text=True),
    ] = None
    source: Annotated[
        str | None,
        "Source network.",
        Keys("nw_src_ip", "nwSrcIp", "nwSrcAddress/nwSrcLength", ip_prefix),
        InvertedBy("nw_src_inv", "nwSrcInv", "invNwSrc"),
    ] = None
    destination: Annotated[
        str | None,
        "Destination network.",
        Keys("nw_dst_ip", "nwDstIp", "nwDstAddress/nwDstLength", ip_prefix),
        InvertedBy("nw_dst_inv", "nwDstInv", "invNwDst"),
    ] = None
    source_ports: Annotated[
        list[int | None] | None,
        "First and last source port, or ICMP type.",
        Keys("tp_src", "tpSrc", "tpSrc", _port_range),
        InvertedBy("tp_src_inv", "tpSrcInv", "invTpSrc"),
    ] = None
    destination_ports: Annotated[
        list[int | None] | None,
        "First and last destination port, or ICMP code.",
        Keys("tp_dst", "tpDst", "tpDst", _port_range),
        InvertedBy("tp_dst_inv", "tpDstInv", "invTpDst"),
    ] = None
    source_group: Annotated[
        str | None,
        "UUID of a group of source addresses.",
        Keys("ip_addr_group_id_src", "ipAddrGroupIdSrc", "ipAddrGroupSrc"),
        InvertedBy("inv_ip_addr_group_id_src", "invIpAddrGroupIdSrc", "invIpAddrGroupSrc"),
    ] = None
    destination_group: Annotated[
        str | None,
        "UUID of a group of destination addresses.",
        Keys("ip_addr_group_id_dst", "ipAddrGroupIdDst", "ipAddrGroupDst"),
        InvertedBy("inv_ip_addr_group_id_dst", "invIpAddrGroupIdDst", "invIpAddrGroupDst"),
    ] = None
    quoted_source: Annotated[
        str | None,
        "Source network of the packet that an ICMP error quotes.",
        Keys("icmp_data_src_ip", "", "icmpDataSrcIpAddress/icmpDataSrcIpLength", ip_prefix),
        InvertedBy("icmp_data_src_ip_inv", "", "invIcmpDataSrcIp"),
    ] = None
    quoted_destination: Annotated[
        str | None,
        "Destination network of the packet that an ICMP error quotes.",
        Keys("icmp_data_dst_ip", "", "icmpDataDstIpAddress/icmpDataDstIpLength", ip_prefix),
        InvertedBy("icmp_data_dst_ip_inv", "", "invIcmpDataDstIp"),
    ] = None
    in_ports: Annotated[
        Sequence[str],
        "UUIDs of the ports by which the packet may have entered the device.",
        Keys("in_port_ids", "inPortIds", "inPorts"),
        InvertedBy("in_port_inv", "inPortInv", "invInPorts"),
    ] = ()
    out_ports: Annotated[
        Sequence[str],
        "UUIDs of the ports by which it may leave the device.",
        Keys("out_port_ids", "outPortIds", "outPorts"),
        InvertedBy("out_port_inv", "outPortInv", "invOutPorts"),
    ] = ()
    port_group: Annotated[
        str | None,
        "UUID of a group with the port at which it entered the cloud.",
        Keys("port_group_id", "portGroup", "portGroup"),
        InvertedBy("inv_port_group", "invPortGroup", "invPortGroup"),
    ] = None
    in_port_group: Annotated[
        str | None,
        "UUID of a group with the port by which it entered the device.",
        Keys("in_port_group_id", "", "inPortGroup"),
        InvertedBy("inv_in_port_group", "", "invInPortGroup"),
    ] = None
    out_port_group: Annotated[
        str | None,
        "UUID of a group with the port by which it leaves the device.",
        Keys("out_port_group_id", "", "outPortGroup"),
        InvertedBy("inv_out_port_group", "", "invOutPortGroup"),
    ] = None
    traversed_device: Annotated[
        str | None,
        "UUID of a device that it has passed.",
        Keys("traversed_device", "traversedDevice", "traversedDevice"),
        InvertedBy("traversed_device_inv", "traversedDeviceInv", "invTraversedDevice"),
    ] = None
    destination_rewritten: Annotated[
        bool, "It matches only if this device has changed the destination.", Keys("match_nw_dst_rewritten", "", "matchNwDstRewritten")
    ] = False
    forward_flow: Annotated[bool, "It matches only requests.", Keys("match_forward_flow", "matchForwardFlow", "matchForwardFlow")] = False
    return_flow: Annotated[bool, "It matches only replies.", Keys("match_return_flow", "matchReturnFlow", "matchReturnFlow")] = False
    inverted: Annotated[list[str], "Names of the negated matches; all: the whole condition."] = field(default_factory=list)
    unknown_fields: Annotated[Sequence[str], "Fields of the rule that are set, and that this collection does not know."] = ()

    @property
    def groups(self) -> list[str]:
        """The UUIDs of the address groups and port groups that the condition refers to."""
        return list(filter(None, (self.source_group, self.destination_group, self.port_group, self.in_port_group, self.out_port_group)))


class NatTarget(Struct, frozen=True):
    """What NAT may rewrite to. Static NAT has no ports."""

    first_address: Annotated[str, "First address.", Keys("nw_start", "nwStart", "addressFrom", ip_address)]
    last_address: Annotated[str | None, "Last address.", Keys("nw_end", "nwEnd", "addressTo", ip_address)] = None
    first_port: Annotated[int, "First port, or 0.", Keys("tp_start", "tpStart", "portFrom", _port_number)] = 0
    last_port: Annotated[int, "Last port, or 0.", Keys("tp_end", "tpEnd", "portTo", _port_number)] = 0

    @property
    def addresses(self) -> str:
        """The target's address, or "first-last" if it is a range."""
        is_single = self.last_address in (None, self.first_address)
        return self.first_address if is_single else f"{self.first_address}-{self.last_address}"


class Rule(Struct, eq=False):
    """A rule. Rules that match the same packets may share one condition."""

    id: Annotated[str, "UUID.", named("id")]
    chain_id: str
    position: Annotated[int, "Position in its chain, starting at 1.", Keys(api="position")]
    type: Annotated[str, "accept, drop, reject, return, jump, dnat, snat, rev_dnat, rev_snat, …"]
    condition: Annotated[Condition, "What it matches. A field that is null, false or empty matches everything."]
    jump_chain: Annotated[
        str | None, "UUID of the chain that it jumps to.", Keys("jump_rule_data.jump_chain_id", "jumpToChainID", "jumpChainId")
    ] = None
    nat_targets: Annotated[Sequence[NatTarget], "What NAT rewrites to.", Keys("nat_rule_data.nat_targets", "natTargets", "natTargets")] = ()
    action: Annotated[str | None, "What follows the NAT: accept, continue or return."] = None

    @property
    def targets(self) -> list[str]:
        """The addresses of each NAT target."""
        return [target.addresses for target in self.nat_targets]


class Chain(Struct, eq=False):
    """A named list of rules."""

    id: Annotated[str, "UUID.", named("id")]
    name: Annotated[str | None, "Name.", NAME] = None
    project: Annotated[str | None, "Its project, if MidoNet stores one.", PROJECT] = None
    rules: Annotated[PartialListing[Rule], "Its rules, in the order in which they run."] = SET_LATER

    def __post_init__(self) -> None:
        self.rules = PartialListing(f"chain {self.name or self.id}")


class Group(Struct, eq=False, dict=True):
    """An address group or a port group."""

    id: Annotated[str, "UUID.", named("id")]
    members: Annotated[PartialListing[str], "IP addresses, or UUIDs of ports."] = unread("an address group")
    addresses_with_port: frozenset[str] = frozenset()  # the member addresses that NSDB attributes to a port

    @cached_property
    def member_set(self) -> frozenset[str]:
        """The group's IP addresses or port UUIDs as a set. Raises NotRead unless all members were read."""
        return frozenset(self.members.all())

    @property
    def known_ipv4_addresses(self) -> list[str]:
        """The IPv4 addresses among the members that were read."""
        return list(filter(is_ipv4, self.members.known))


class PortGroup(Group, eq=False):
    """A port group."""

    members: Annotated[PartialListing[str], "UUIDs of ports."] = unread("a port group")
    name: Annotated[str | None, "Its name.", NAME] = None
    stateful: Annotated[bool | None, "The hosts of its ports share their flow state; null if not read.", named("stateful")] = None

    @property
    def shares_state(self) -> bool:
        """Whether the hosts of the group's ports share their flow state.

        If the record lacks the stateful flag, every group is assumed to be stateful except Neutron's groups of router interfaces.
        """
        if self.stateful is not None:
            return self.stateful
        return not str(self.name).startswith("OS_PORT_GROUP_ROUTER_INTF_")
