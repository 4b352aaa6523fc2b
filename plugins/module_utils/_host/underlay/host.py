# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The host's operating system and collection status. Always present, because its name and groups are always known."""

from __future__ import annotations

from typing import (
    Literal,
    TypedDict,
)

from ..annotated import Annotated
from ..evidence import Evidence, subsystem
from ..parsing.parsed import blank
from ..services import shared
from . import broken_objects, system


class Host(TypedDict):
    """The host and its collection status."""

    name: Annotated[str, "The host's name in the inventory."]
    groups: Annotated[list[str], "The inventory groups that it belongs to."]
    without_agent: Annotated[
        list[str],
        "Agent groups that the host is in although it has no MidoNet agent. They are omitted from groups.",
    ]
    uid: Annotated[int | None, "UID of the user that ran the commands; null if unknown."]
    address: Annotated[str | None, "Its address in the inventory; null if not set."]
    generation: Annotated[
        Literal["legacy", "v5"] | None,
        "MidoNet's generation: legacy is up to 2015.06, v5 is 5.x; null if it cannot be detected.",
    ]
    answer: Annotated[Literal["complete", "partial", "not_reached", "failed"] | None, "The collection status."]
    answer_reason: Annotated[str, "Why collection was incomplete; empty if it was complete."]
    missing: Annotated[
        list[str],
        "IDs of commands that were skipped, could not start or did not finish.",
    ]
    broken: Annotated[broken_objects.BrokenObject | None, "What a service needs and nobody can use; null if no command met any."]
    hostname: Annotated[str | None, "The host's own hostname."]
    os_id: Annotated[str | None, "The operating system, as os-release's ID: ubuntu, centos, debian, …"]
    os_version: Annotated[str | None, "The operating system's version."]
    kernel: Annotated[str | None, "The running kernel's release (uname -r)."]
    uptime_s: Annotated[float | None, "Time since boot, in seconds."]


_COMMAND = "underlay.system"


# Roles whose commands have nothing to find on a host without an agent.
_AGENT_ROLES = ("agent.", "nsdb.", "overlay.")


@subsystem("host", [_COMMAND])
def build(evidence: Evidence) -> Host:
    """The host's entry in the record, and what it reports about its operating system."""
    reported = read_system(evidence)
    without_agent = list(evidence.host.get("without_agent") or ())
    missing = evidence.not_obtained()
    if without_agent:
        missing = [command_id for command_id in missing if not command_id.startswith(_AGENT_ROLES)]
    return Host(
        name=evidence.name,
        groups=sorted(evidence.groups),
        without_agent=without_agent,
        uid=reported["uid"],
        address=evidence.host.get("address") or None,
        generation=evidence.generation,
        answer=evidence.host.get("state"),
        answer_reason=evidence.host.get("reason") or "",
        missing=missing,
        broken=broken_objects.find(evidence),
        hostname=reported["hostname"],
        os_id=reported["os_id"],
        os_version=reported["os_version"],
        kernel=reported["kernel"],
        uptime_s=reported["uptime_s"],
    )


def read_system(evidence: Evidence) -> system.System:
    """What the host reports about itself; all None, with a gap, if it could not be read."""
    # The command reads two files, and hosts only have one of them, so ignore the exit code.
    return evidence.read_optional(_COMMAND, shared.parse_system, accept=None, empty_is_known=False) or blank(system.System)
