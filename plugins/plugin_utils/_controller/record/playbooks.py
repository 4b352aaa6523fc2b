# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The properties of each playbook. Code asks this table, and never compares a playbook's name. run/playbooks.py has their stages."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from msgspec import Struct, field


class Playbook(Struct, frozen=True):
    """One kind of run. Its name is the `kind` of manifests, diagnoses and tasks."""

    name: str
    options: tuple[str, ...] = ()  # the ones that it takes, of those that only some playbooks do
    question: tuple[str, ...] = ()  # the options that name the VMs which it is about
    collects: bool = False  # it asks the whole fleet, so it is incomplete unless it finishes
    diagnoses: bool = True  # otherwise that is left to a later run
    shows_progress: bool = False
    shows_early_causes: bool = False  # after round 1
    simulates_cloud: bool = True
    splits: bool = False  # it asks the servers, and leaves the other hosts to slices
    watches: bool = False  # even without midonet_minutes
    is_brief: bool = False  # it leaves out round 2
    is_offline: bool = False  # it never contacts a host
    merges: bool = False
    is_role: bool = False  # one role in the user's own playbook, without a report
    reads_only_topology: bool = False
    fetches: str = ""  # a pattern for the files that it needs from midonet_handover
    # The starts of the IDs of commands that it can do without, and that are slow, at least on a host that is cut off.
    skipped_commands: tuple[str, ...] = ()
    changed_commands: Mapping[str, Mapping[str, Any]] = field(default_factory=dict)

    @property
    def can_test(self) -> bool:
        """Whether a connectivity test can be added to it."""
        return "connectivity" in self.options

    @property
    def collects_from_fleet(self) -> bool:
        return not self.question and not self.reads_only_topology

    @property
    def has_history(self) -> bool:
        """Whether it sees enough of the cloud to be compared with the runs before and after it."""
        return self.collects_from_fleet and not self.is_role


_NOT_FOR_REPAIR = (
    "agent.files", "agent.hosts", "agent.log", "agent.meters", "agent.metrics", "agent.settings", "agent.tracers", "agent.watchdog_log",
    "api.keystone", "api.log", "bgp.", "cassandra.", "overlay.", "underlay.filesystems", "underlay.firewall", "underlay.kernel",
    "underlay.link_settings", "underlay.names", "underlay.resources", "underlay.security", "underlay.time_daemon", "zookeeper.log",
)  # fmt: skip

# What a playbook becomes with midonet_dry_run.
DRY_RUN = Playbook("plan")

PLAYBOOKS = (
    Playbook("troubleshoot", options=("connectivity", "minutes", "dry_run"), collects=True, shows_progress=True, shows_early_causes=True),
    Playbook("smoke", options=("connectivity", "wait", "dry_run"), collects=True, shows_progress=True, is_brief=True),
    Playbook("watch", options=("connectivity", "minutes", "dry_run"), collects=True, shows_progress=True, watches=True),
    Playbook("analyse", is_offline=True),
    Playbook("report", is_offline=True),
    Playbook("repair", options=("repair", "object"), diagnoses=False, shows_progress=True, skipped_commands=_NOT_FOR_REPAIR),
    Playbook("compare", options=("since",), reads_only_topology=True),
    DRY_RUN,
    Playbook("role", is_role=True),
    Playbook("split", options=("handover",), diagnoses=False, splits=True),
    Playbook(
        "gather", options=("handover", "slice", "dry_run"), collects=True, diagnoses=False, shows_progress=True, fetches=r"plan\.tar\.gz"
    ),
    Playbook("merge", options=("handover",), collects=True, merges=True, fetches=r"(plan|slice-[0-9a-f]+)\.tar\.gz"),
    Playbook("locate", options=("probe", "debug_minutes", "since"), question=("vm",), skipped_commands=("underlay.names",)),
    Playbook(
        "trace",
        options=("probe", "debug_minutes", "capture", "mm_trace", "since"),
        question=("from_", "to"),
        simulates_cloud=False,
        skipped_commands=("underlay.names", "underlay.ping_servers"),
        changed_commands={
            "agent.settings": {"timeout_s": 4},
            "underlay.ping_full_size": {"lane": "serial"},
            "overlay.path": {"priority": "normal"},
        },
    ),
)

TOOL_OPTIONS = ("probe", "capture", "mm_trace", "debug_minutes")
# A playbook that does not list one of these refuses it, so the commands that a report prints must not repeat them.
RESTRICTED_OPTIONS = (*TOOL_OPTIONS, "minutes", "wait", "since", "repair", "object", "dry_run")


def playbook_named(kind: str) -> Playbook:
    """Its row of the table. An unknown kind, as in a foreign record, gets the defaults."""
    return next((playbook for playbook in PLAYBOOKS if playbook.name == kind), Playbook(kind))
