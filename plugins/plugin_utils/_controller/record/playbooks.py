# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The properties of each playbook.

Code looks up a property in this table instead of comparing playbook names. The playbooks' stages are in playbooks/order.py.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from msgspec import Struct, field


class Playbook(Struct, frozen=True):
    """The properties of one kind of run.

    Attributes:
        name: The playbook's name, which is the `kind` in manifests, diagnoses and tasks.
        options: The playbook-specific options that it accepts, without the midonet_ prefix.
        vm_options: The options that name the VMs to investigate; empty if the playbook is not about particular VMs.
        collects: The run collects from the whole fleet, so it is incomplete unless it finishes.
        diagnoses: The run produces a diagnosis, instead of leaving that to a later run.
        shows_progress: Progress is printed during the run.
        shows_early_causes: Causes that are already certain are printed after round 1.
        simulates_cloud: The run includes the checks that simulate the whole cloud.
        splits: The run collects from the servers, and leaves the other hosts to separate runs (slices).
        watches: The fleet is watched over time, even without midonet_minutes.
        becomes_latest: The link "latest" moves to the run's record. It must be one that analyse can use.
        is_offline: No host is contacted.
        merges: The run combines existing records into one.
        predicts: The run tells what an outage would cost, from a record or else from the live cloud.
        is_role: The run is a role in the user's own playbook, without a report.
        reads_only_topology: Nothing but the virtual topology is collected.
        handover_file_pattern: A regular expression for the files needed from midonet_handover; empty if none are.
        skipped_commands: ID prefixes of commands that are unnecessary here and slow, at least on a host that is cut off.
        changed_commands: Overrides for the settings of commands, as {command ID: {setting: value}}.
    """

    name: str
    options: tuple[str, ...] = ()
    vm_options: tuple[str, ...] = ()
    collects: bool = False
    diagnoses: bool = True
    shows_progress: bool = False
    shows_early_causes: bool = False
    simulates_cloud: bool = True
    splits: bool = False
    watches: bool = False
    becomes_latest: bool = True
    is_offline: bool = False
    merges: bool = False
    predicts: bool = False
    is_role: bool = False
    reads_only_topology: bool = False
    handover_file_pattern: str = ""
    skipped_commands: tuple[str, ...] = ()
    changed_commands: Mapping[str, Mapping[str, Any]] = field(default_factory=dict)

    @property
    def can_test_connectivity(self) -> bool:
        """Whether the playbook can include a connectivity test."""
        return "connectivity" in self.options

    @property
    def collects_from_fleet(self) -> bool:
        """Whether the playbook covers the fleet in general, rather than particular VMs or only the topology."""
        return not self.vm_options and not self.reads_only_topology

    @property
    def has_history(self) -> bool:
        """Whether a run sees enough of the cloud to be compared with another."""
        return self.collects_from_fleet and not self.is_role


_NOT_FOR_REPAIR = (
    "agent.files", "agent.hosts", "agent.log", "agent.meters", "agent.metrics", "agent.settings", "agent.tracers", "agent.watchdog_log",
    "api.keystone", "api.log", "bgp.", "cassandra.", "overlay.", "underlay.filesystems", "underlay.firewall", "underlay.kernel",
    "underlay.link_settings", "underlay.names", "underlay.resources", "underlay.security", "underlay.time_daemon", "zookeeper.log",
)  # fmt: skip

# Takes the place of the requested playbook when midonet_dry_run is set.
DRY_RUN = Playbook("plan", becomes_latest=False)

PLAYBOOKS = (
    Playbook(
        "troubleshoot",
        options=("connectivity", "minutes", "dry_run", "checks", "textfile_dir"),
        collects=True,
        shows_progress=True,
        shows_early_causes=True,
    ),
    Playbook("smoke", options=("connectivity", "wait", "dry_run", "checks", "textfile_dir"), collects=True, shows_progress=True),
    Playbook("watch", options=("connectivity", "minutes", "dry_run", "textfile_dir"), collects=True, shows_progress=True, watches=True),
    Playbook("analyse", options=("record", "checks"), is_offline=True),
    Playbook("list_checks", options=("checks",), is_offline=True),
    Playbook("incidents", options=("since", "close"), is_offline=True),
    Playbook("report", is_offline=True),
    Playbook(
        "repair", options=("repair", "object"), diagnoses=False, shows_progress=True, becomes_latest=False, skipped_commands=_NOT_FOR_REPAIR
    ),
    Playbook("compare", options=("before", "after", "since"), reads_only_topology=True, becomes_latest=False),
    Playbook("what_if", options=("record", "down"), shows_progress=True, becomes_latest=False, predicts=True),
    DRY_RUN,
    Playbook("role", options=("checks",), is_role=True, becomes_latest=False),
    Playbook("split", options=("handover",), diagnoses=False, splits=True),
    Playbook(
        "gather",
        options=("handover", "slice", "dry_run"),
        collects=True,
        diagnoses=False,
        shows_progress=True,
        handover_file_pattern=r"plan\.tar\.gz",
    ),
    Playbook(
        "merge", options=("records", "handover"), collects=True, merges=True, handover_file_pattern=r"(plan|slice-[0-9a-f]+)\.tar\.gz"
    ),
    Playbook("locate", options=("record", "probe", "debug_minutes", "since"), vm_options=("vm",), skipped_commands=("underlay.names",)),
    Playbook(
        "trace",
        options=("record", "probe", "debug_minutes", "capture", "mm_trace", "since"),
        vm_options=("from_", "to"),
        simulates_cloud=False,
        skipped_commands=("underlay.names", "underlay.ping_servers"),
        changed_commands={
            "agent.settings": {"timeout_s": 4},
            "underlay.ping_full_size": {"lane": "serial"},
            "overlay.path": {"priority": "normal"},
        },
    ),
)

RECORD_OPTIONS = ("record", "records", "before", "after")
TOOL_OPTIONS = ("probe", "capture", "mm_trace", "debug_minutes")
# Playbooks reject these options unless they list them, so the commands suggested in a report must not inherit them from the run.
RESTRICTED_OPTIONS = (*TOOL_OPTIONS, "minutes", "wait", "since", "repair", "object", "dry_run", "checks", "textfile_dir", "close", "down")


def playbook_named(kind: str) -> Playbook:
    """Return the properties of the named playbook, or the defaults if the name is unknown, as it may be in someone else's record."""
    for playbook in PLAYBOOKS:
        if playbook.name == kind:
            return playbook
    return Playbook(kind)
