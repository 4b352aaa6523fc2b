# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""One thing that a server needs, and its state."""

from __future__ import annotations

from enum import Enum

from msgspec import Struct
from msgspec.structs import asdict

from ...topology.vm_state import ActionOwner


class Status(Enum):
    """The worst comes first."""

    BROKEN = "broken"
    SUSPECT = "suspect"  # probably broken
    PROVISIONAL = "in_flux"  # the server is in transition (such as starting or migrating), or changed during the run
    UNKNOWN = "unknown"  # evidence is missing
    LIMITED = "limited"  # by a setting that may be intended
    UNCONFIRMED = "unconfirmed"  # nothing is wrong, but nothing shows it working
    WARNING = "warning"
    WORKS = "works"
    SKIPPED = "skipped"  # it does not apply


class Stage(Struct, frozen=True):
    """One line of the answer.

    name     a key of "stage_name" in en.yml
    text     a clause, without a full stop
    owner    who can change it; None if nobody has to, or it is not known who
    fix      whole sentences on what to do, or on what would tell
    subject  UUID of the virtual object that decides, if one does
    """

    name: str
    status: Status
    text: str
    owner: ActionOwner | None = None
    fix: str = ""
    subject: str = ""

    def as_dict(self) -> dict[str, str | None]:
        return {**asdict(self), "status": self.status.value}
