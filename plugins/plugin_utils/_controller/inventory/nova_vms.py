# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The types in which a record stores Nova's information about VMs."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Literal, TypedDict

from msgspec import Struct

DELETED = "DELETED"  # also recorded for a VM that Nova does not know
UNKNOWN = "UNKNOWN"  # Nova's status for a VM in a cell that it cannot reach; also recorded if the query about a VM has failed
# The statuses of a VM that its tenant has stopped, each with the `openstack server` subcommand that brings the VM back.
START_COMMANDS = {
    "SHUTOFF": "start",
    "PAUSED": "unpause",
    "SUSPENDED": "resume",
    "SHELVED": "unshelve",
    "SHELVED_OFFLOADED": "unshelve",
    "SOFT_DELETED": "restore",
}
STOPPED_STATUSES = frozenset(START_COMMANDS) - {"PAUSED"}  # a paused VM keeps its process and its taps
STOPPING_TASKS = ("powering-off", "suspending", "shelving", "deleting", "soft-deleting")  # prefixes
PLUG_LIMIT_S = 300  # Nova's vif_plugging_timeout
# A crash or a failed start is an outage for this long. After that, the VM's owner has evidently not missed it.
OUTAGE_S = 24 * 3600

# Nova stops a VM by itself when it finds that it no longer runs.
StoppedBy = Literal["user", "nova", ""]


class NovaVm(TypedDict):
    """A VM's identity, as stored in a record. The anonymiser relies on these keys to find the names."""

    id: str | None
    name: str | None
    project_id: str | None
    project: str | None
    host: str | None


class NovaState(Struct, frozen=True):
    """A VM's state in Nova. A string is empty if Nova has no value for it."""

    status: str = ""  # such as ACTIVE or SHELVED_OFFLOADED
    task: str = ""  # such as spawning or migrating
    fault: str = ""  # why it is in ERROR or UNKNOWN: free text
    host: str = ""  # Nova's name for the compute host; the source host until a migration ends
    unchanged_s: int | None = None  # seconds since Nova last updated the VM, or since the stop in `stopped_by`, by Nova's clock
    stopped_by: StoppedBy = ""  # only looked up for a VM that has been SHUTOFF for less than a day

    @property
    def summary(self) -> str | None:
        """The state in words, such as "ACTIVE on gw1, with no task"; None if Nova hid the host, which only administrators may see."""
        if not self.host and self.status != "SHELVED_OFFLOADED":
            return None
        place = f" on {self.host}" if self.host else ""
        task = f"the task {self.task}" if self.task else "no task"
        return f"{self.status}{place}, with {task}".replace("`", "'")  # in a fix, backticks mark a command

    @property
    def is_active_and_idle(self) -> bool:
        """Whether the VM should be running, and Nova is not working on it."""
        return self.status == "ACTIVE" and not self.task

    @property
    def should_run(self) -> bool:
        """Whether Nova takes the VM for running. A task, such as a snapshot, explains an interruption only until it is stuck."""
        return self.status in ("ACTIVE", "RESCUE") and not self.is_busy and not self.is_stopping

    @property
    def is_busy(self) -> bool:
        """Whether Nova has a task for the VM that is not stuck."""
        return bool(self.task) and (self.unchanged_s or 0) <= PLUG_LIMIT_S

    @property
    def is_unknown(self) -> bool:
        """Whether Nova was asked about the VM, but could not tell."""
        return self.status == UNKNOWN

    @property
    def was_found_stopped(self) -> bool:
        """Whether Nova has stopped the VM by itself within the last day, because it no longer ran."""
        return self.stopped_by == "nova" and self.is_recent

    @property
    def is_stopped_on_purpose(self) -> bool:
        """Whether somebody has asked Nova to stop, pause or delete the VM. SHUTOFF alone does not show that."""
        is_at_rest = self.status != "SHUTOFF" and self.status in (*START_COMMANDS, DELETED)
        return is_at_rest or self.stopped_by == "user" or self.is_stopping

    @property
    def is_recent(self) -> bool:
        """Whether Nova may have updated the VM within the last day."""
        return (self.unchanged_s or 0) < OUTAGE_S

    @property
    def is_recently_shut_off(self) -> bool:
        """Whether the VM has been SHUTOFF for less than a day, so that it matters who stopped it."""
        return self.status == "SHUTOFF" and self.is_recent

    @property
    def is_deleted(self) -> bool:
        """Whether the VM no longer exists. One that is SOFT_DELETED still does, and can be restored."""
        return self.status == DELETED

    @property
    def is_stopping(self) -> bool:
        """Whether Nova is stopping or deleting the VM."""
        return self.task.startswith(STOPPING_TASKS)

    @property
    def is_down(self) -> bool:
        """Whether Nova shows the VM as deleted, stopped, failed or not yet built, or is stopping it. It may be running nevertheless."""
        return self.status in STOPPED_STATUSES or self.status in (DELETED, "ERROR", "BUILD") or self.is_stopping


def merge_states(*sources: Mapping[str, NovaState]) -> dict[str, NovaState]:
    """Merge states by UUID. A later source wins, but UNKNOWN replaces no answer."""
    items = [item for source in sources for item in source.items()]
    return dict(items) | {uuid: state for uuid, state in items if not state.is_unknown}
