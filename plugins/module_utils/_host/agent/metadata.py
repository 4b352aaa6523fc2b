# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The two ends of the agent's metadata proxy: its interface towards the VMs, and its connection to Nova."""

from __future__ import annotations

from typing import TypedDict

from ..annotated import Annotated
from ..evidence import Evidence, subsystem
from ..services import connect
from ..underlay.kernel_files import RESOURCES, read_resources


class Metadata(TypedDict):
    """The agent's metadata proxy. Its settings are among the agent's."""

    address_was_set: Annotated[
        bool | None,
        "A program, such as udev, replaced the MAC address of the interface `metadata`; null without that interface.",
    ]
    nova_result: Annotated[str | None, "The result of connecting to Nova, such as open, refused or timeout; null if not tried."]


_CONNECT = "agent.nova_connect"


_ASSIGN_TYPE = "/sys/class/net/metadata/addr_assign_type"
_NET_ADDR_SET = "3"


@subsystem("metadata", [RESOURCES, _CONNECT], groups=["compute", "gateway"])
def build(evidence: Evidence) -> Metadata:
    assign_type = read_resources(evidence).get(_ASSIGN_TYPE)
    return Metadata(
        address_was_set=None if assign_type is None else assign_type.strip() == _NET_ADDR_SET,
        nova_result=_nova_result(evidence),
    )


def _nova_result(evidence: Evidence) -> str | None:
    if not evidence.was_collected(_CONNECT, round_number=2):
        return None
    attempts = evidence.read_optional(_CONNECT, connect.parse, round_number=2, accept=None)
    if not attempts or attempts[0]["result"] == "no_tool":
        return None
    return str(attempts[0]["result"])
