# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Bonds with their members."""

from __future__ import annotations

from ..annotated import Annotated
from ..evidence import Evidence, subsystem
from . import bonding
from .kernel_files import RESOURCES, read_resources


class Bond(bonding.Bond):
    name: Annotated[str, "The bond's interface."]
    down_members: Annotated[list[str], "Members without a link."]
    unbundled_members: Annotated[list[str], "802.3ad: members with a link that get no LACP answer, or that their switch does not bundle."]
    standby_members: Annotated[list[str], "802.3ad: other members outside the active aggregator, such as those on a second switch."]


_SECTION_PREFIX = "bond "
_NO_PARTNER = "00:00:00:00:00:00"


@subsystem("bonds", [RESOURCES])
def build(evidence: Evidence) -> list[Bond]:
    """The bonds in /proc/net/bonding, each of which has a section of its own."""
    read_resources(evidence)  # raises Missing for unusable output, which must not pass for "no bonds"
    bonds: list[Bond] = []
    for header, section in evidence.sections(RESOURCES).items():
        if header.startswith(_SECTION_PREFIX):
            name = header[len(_SECTION_PREFIX) :]
            statuses = evidence.parse_section_if_any(RESOURCES, section, bonding.parse) or []
            bonds.extend(_bond(name, status) for status in statuses)
    return bonds


def _bond(name: str, status: bonding.Bond) -> Bond:
    """The bond with the members that carry nothing, by reason. The kernel shows partners and the active aggregator to root only."""
    up_members = [member for member in status["members"] if member["up"]]
    active_aggregator = status["aggregator"] or next((member["aggregator"] for member in up_members), None)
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


def _is_unbundled(member: bonding.Member, bond_partner: str | None, in_active_aggregator: bool) -> bool:
    """Whether the member gets no LACP answer, or its switch does not bundle it."""
    partner = member["partner_mac"]
    if (partner or bond_partner) == _NO_PARTNER:
        return True
    if in_active_aggregator:
        return member["distributing"] is False
    # It is on the same switch as the active aggregator, yet outside of it.
    return partner is not None and partner == bond_partner
