# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Define a stage: one prerequisite of a VM's connectivity, such as its tap or DHCP, together with its status."""

from __future__ import annotations

from enum import Enum

from msgspec import Struct
from msgspec.structs import asdict

from ...topology.vm_state import ActionOwner

STAGE_NAMES = {
    "server": "VM",
    "guest": "libvirt",
    "agent": "agent",
    "tap": "tap",
    "binding": "port binding",
    "dhcp": "DHCP",
    "address": "address",
    "gateway": "gateway",
    "tunnels": "tunnels",
    "egress": "egress",
    "ingress": "floating IP",
    "groups": "groups",
    "metadata": "metadata",
    "services": "services",
    "replies": "replies",
    "topology": "topology",
    "host": "host",
}
OWNER_NAMES = {"operator": "operator", "tenant": "tenant", "guest": "inside the VM"}


class Status(Enum):
    """The status of a stage. The members are ordered from worst to best."""

    BROKEN = "broken"
    SUSPECT = "suspect"  # probably broken
    PROVISIONAL = "in_flux"  # the VM is in a transitional state (such as starting or migrating), or changed during the run
    UNKNOWN = "unknown"  # evidence is missing
    LIMITED = "limited"  # restricted by a setting that may be intended
    UNCONFIRMED = "unconfirmed"  # nothing is wrong, but nothing shows it working
    WARNING = "warning"
    WORKS = "works"
    SKIPPED = "skipped"  # does not apply to this port


class Stage(Struct, frozen=True):
    """One prerequisite of a VM's connectivity, shown as one line of the VM's status.

    Attributes:
        name: A key of STAGE_NAMES.
        text: What was found, as a clause without a full stop.
        owner: Who can fix the problem. None if nobody has to act, or if it is not known who.
        fix: Whole sentences on what to do, or on how to find out more.
        subject: The UUID of the virtual object that causes the status, or "" if there is none.
    """

    name: str
    status: Status
    text: str
    owner: ActionOwner | None = None
    fix: str = ""
    subject: str = ""

    def as_dict(self) -> dict[str, str | None]:
        """Return the fields as a dict that can be serialised as JSON."""
        return {**asdict(self), "status": self.status.value}
