# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Build the facts about the host's bonds and their members."""

from __future__ import annotations

import re
from typing import TypedDict

from ..annotated import Annotated
from ..evidence import Evidence, subsystem
from ..parsing.lines import Scan, nonblank
from ..parsing.numbers import maybe_integer
from ..parsing.parsed import Parsed, blank
from .kernel_files import RESOURCES, read_resources


class Member(TypedDict):
    """One interface of a bond. Missing fields are None."""

    name: Annotated[str, "The interface."]
    up: Annotated[bool | None, "Link monitoring reports it as up."]
    speed_mbps: Annotated[int | None, "Its speed, in megabits per second."]
    duplex: Annotated[str | None, "Full or Half."]
    failures: Annotated[int | None, "Link failures since it joined the bond (count)."]
    mac: Annotated[str | None, "Its permanent MAC address."]
    aggregator: Annotated[int | None, "802.3ad: its aggregator; it carries no traffic if this differs from the bond's (id)."]
    partner_mac: Annotated[str | None, "802.3ad: the partner's address; zeros if there is no partner."]
    distributing: Annotated[bool | None, "802.3ad: LACP lets it send traffic."]


class BondStatus(TypedDict):
    """One bond."""

    mode: Annotated[str | None, "The bonding mode, as the kernel prints it."]
    up: Annotated[bool | None, "Link monitoring reports at least one member as up."]
    active: Annotated[str | None, "The active member, in modes that have one."]
    aggregator: Annotated[int | None, "802.3ad: the aggregator in use (id)."]
    partner_mac: Annotated[str | None, "802.3ad: the switch's MAC address; zeros if there is no partner."]
    min_links: Annotated[int | None, "Members that must have a link for an 802.3ad bond to be up (count)."]
    members: Annotated[list[Member], "Its members."]


class Bond(BondStatus):
    """One bond, with the members that carry no traffic."""

    name: Annotated[str, "The bond's interface."]
    down_members: Annotated[list[str], "Members without a link."]
    unbundled_members: Annotated[list[str], "802.3ad: members with a link that get no LACP answer, or that their switch does not bundle."]
    standby_members: Annotated[list[str], "802.3ad: other members outside the active aggregator, such as those on a second switch."]


_SECTION_PREFIX = "bond "
_NO_PARTNER_MAC = "00:00:00:00:00:00"
_FIRST_LINE_OF_FILE = re.compile(r"Ethernet Channel Bonding Driver: .*")
_FIELD = re.compile(r"([A-Za-z0-9][A-Za-z0-9_ ./()-]{1,60}):(?: +(.*))?")
_HEADINGS = re.compile(
    r"802\.3ad info|Active Aggregator Info:|details (?:actor|partner) lacp pdu:|(?:ARP|NS IPv6) .*|bond \S{1,64} has no active aggregator"
)
_ACTOR_DETAILS = "details actor lacp pdu:"
_PARTNER_DETAILS = "details partner lacp pdu:"
_DUPLEX = {"full": "Full", "half": "Half"}
_SPEED = re.compile(r"([0-9]{1,7}) ?Mbps")
_NO_ACTIVE_MEMBER = ("None", "")
_DISTRIBUTING = 0x20  # a bit of the port state (IEEE 802.1AX)


def parse_bonding(text: str) -> Parsed[list[BondStatus]]:
    """Parse one or more concatenated files from /proc/net/bonding into bonds with their members, in order.

    The files do not contain the names of the bonds. Fields before the first "Slave Interface" describe the bond, and later ones the member
    above them.

    Example:
        Ethernet Channel Bonding Driver: v3.7.1 (April 27, 2011)

        Bonding Mode: IEEE 802.3ad Dynamic link aggregation
        MII Status: up
        Slave Interface: eth2
        MII Status: down
        Aggregator ID: 2
    """
    scan = Scan(text)
    bonds: list[BondStatus] = []
    heading = ""
    for line, stripped in nonblank(text):
        field = _FIELD.fullmatch(stripped)
        if _FIRST_LINE_OF_FILE.fullmatch(stripped):
            bonds.append({**blank(BondStatus), "members": []})
            heading = ""
        elif bonds and _HEADINGS.fullmatch(stripped):
            heading = stripped
        elif bonds and field and line.terminated:
            name, value = field.groups("")
            if name == "Slave Interface":
                bonds[-1]["members"].append({**blank(Member), "name": value})
                heading = ""
            elif bonds[-1]["members"]:
                _update_member(bonds[-1]["members"][-1], name, value, heading)
            else:
                _update_bond(bonds[-1], name, value)
        else:
            scan.reject(line)
    return scan.result(bonds, understood=bool(bonds))


def _update_bond(bond: BondStatus, name: str, value: str) -> None:
    """Store one "name: value" field of /proc/net/bonding in the bond, ignoring fields that the facts do not use."""
    if name == "Bonding Mode":
        bond["mode"] = value
    elif name == "MII Status":
        bond["up"] = value == "up"
    elif name == "Currently Active Slave":
        bond["active"] = None if value in _NO_ACTIVE_MEMBER else value
    elif name == "Aggregator ID":
        bond["aggregator"] = maybe_integer(value)
    elif name == "Partner Mac Address":
        bond["partner_mac"] = value.lower()
    elif name == "Min links":
        bond["min_links"] = maybe_integer(value)


def _update_member(member: Member, name: str, value: str, heading: str) -> None:
    """Store one "name: value" field of /proc/net/bonding in a member, ignoring fields that the facts do not use.

    Args:
        heading: The last subheading. The LACP details of the host (actor) and the switch (partner) use the same field names.
    """
    if name == "MII Status":
        # "going down" and "going back" are transitional states, and do not count as up.
        member["up"] = value == "up"
    elif name == "Speed":
        member["speed_mbps"] = _speed_mbps(value)
    elif name == "Duplex":
        member["duplex"] = _DUPLEX.get(value)
    elif name == "Link Failure Count":
        member["failures"] = maybe_integer(value)
    elif name == "Permanent HW addr":
        member["mac"] = value.lower() or None
    elif name == "Aggregator ID":
        member["aggregator"] = maybe_integer(value)
    elif name == "system mac address" and heading == _PARTNER_DETAILS:
        member["partner_mac"] = value.lower() or None
    elif name == "port state" and heading == _ACTOR_DETAILS:
        member["distributing"] = _is_distributing(value)


def _speed_mbps(text: str) -> int | None:
    """Parse a speed such as "1000 Mbps", or return None for any other text, such as "Unknown"."""
    speed = _SPEED.fullmatch(text)
    return int(speed.group(1)) if speed else None


def _is_distributing(port_state: str) -> bool | None:
    """Return whether an LACP port state, a decimal bit mask, allows the member to send; None if it is not a number."""
    bits = maybe_integer(port_state)
    return None if bits is None else bool(bits & _DISTRIBUTING)


@subsystem("bonds", [RESOURCES])
def build(evidence: Evidence) -> list[Bond]:
    """List the bonds in /proc/net/bonding, whose files are collected in sections named "bond NAME".

    Raises:
        Missing: The command's output is unusable.
    """
    read_resources(evidence)  # raises Missing for unusable output, which must not pass for "no bonds"
    bonds: list[Bond] = []
    for header, section in evidence.sections(RESOURCES).items():
        if header.startswith(_SECTION_PREFIX):
            name = header[len(_SECTION_PREFIX) :]
            statuses = evidence.parse_nonblank_section(RESOURCES, section, parse_bonding) or []
            bonds.extend(_build_bond(name, status) for status in statuses)
    return bonds


def _build_bond(name: str, status: BondStatus) -> Bond:
    """Build a bond's facts, classifying the members that carry no traffic as down, unbundled (LACP failed) or standby.

    The kernel shows the partners and the active aggregator only to root. If the active aggregator is unknown, that of the first member with
    a link is assumed.
    """
    up_members = [member for member in status["members"] if member["up"]]
    active_aggregator = status["aggregator"]
    if not active_aggregator and up_members:
        active_aggregator = up_members[0]["aggregator"]
    unbundled = []
    standby = []
    for member in up_members:
        in_active_aggregator = member["aggregator"] == active_aggregator
        if _is_unbundled(member, status["partner_mac"], in_active_aggregator):
            unbundled.append(member["name"])
        elif not in_active_aggregator:
            standby.append(member["name"])
    return Bond(
        name=name,
        **status,
        down_members=[member["name"] for member in status["members"] if member["up"] is False],
        unbundled_members=unbundled,
        standby_members=standby,
    )


def _is_unbundled(member: Member, bond_partner_mac: str | None, in_active_aggregator: bool) -> bool:
    """Return whether a bond member gets no LACP answer, or its switch does not bundle it.

    Args:
        bond_partner_mac: The MAC address of the switch that the bond's active aggregator is connected to, if known.
    """
    partner_mac = member["partner_mac"]
    if (partner_mac or bond_partner_mac) == _NO_PARTNER_MAC:
        return True
    if in_active_aggregator:
        return member["distributing"] is False
    # Outside the active aggregator, a member on another switch is a standby. One on the same switch should have been bundled.
    return partner_mac is not None and partner_mac == bond_partner_mac
