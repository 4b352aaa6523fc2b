# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Metadata of a topology: where it was read, when its objects were last written, and which objects are broken."""

from __future__ import annotations

from typing import Annotated, Literal

from msgspec import Struct, field

from .....module_utils._host.facts import CollectionStatus


class BrokenObject(Struct, frozen=True):
    """An object that is malformed, or that refers to a missing object."""

    kind: Annotated[str, "Its class in NSDB, such as Chain."]
    id: Annotated[str, "Its UUID, or that of the object that it belongs to."]
    missing: Annotated[str | None, "UUID of the missing rule or route that it lists; null if the object itself is malformed."] = None


class Change(Struct):
    """The last write to an object. A deletion shows only as a write to the objects that referred to the deleted one."""

    id: Annotated[str, "UUID of the object; of its network for a DHCP entry or subnet up to 2015.06."]
    kind: Annotated[str, "Its class in NSDB, such as Rule."]
    age_s: Annotated[int, "Seconds from the write (by ZooKeeper's clock) to the snapshot (by the host's)."]
    created: Annotated[bool, "It has not been written since it was created."] = False
    writer: Annotated[str | None, "api, neutron, containers, binding (mm-ctl) or health_monitor; null before 5.0."] = None
    written: Annotated[str | None, "What that writer changed: its settings, only a reference to it, or either; null before 5.0."] = None


class SnapshotInfo(Struct):
    """How the topology was read from ZooKeeper."""

    server: Annotated[str | None, "The server that was queried, as address:port."]
    mode: Annotated[str | None, "Its role, such as follower."]
    nodes: Annotated[int, "Nodes that were to be read (count)."]
    unread: Annotated[int, "Nodes that were not read (count)."]


class Origin(Struct):
    """Where and how the topology was read."""

    source: Annotated[Literal["nsdb", "api"] | None, "Where it was read: in ZooKeeper, or through the API."] = None
    reading: Annotated[SnapshotInfo | None, "How ZooKeeper was read; null if it was not."] = None
    host: str = ""  # inventory name of the host whose snapshot is used; empty if no host could read anything
    reason: str = ""  # why the topology is missing or incomplete; empty if nothing is wrong
    readers: dict[str, CollectionStatus] = field(default_factory=dict)  # the result on each host that tried to read it
    nsdb_failure: str = ""  # after a fallback to the API, the error on the first host that tried NSDB
    vteps_host: str = ""  # the host that listed the VTEPs through the API, if it differs from `host`
    is_legacy_nsdb: bool = False  # NSDB has the layout of 2015.06 or older

    @property
    def source_name(self) -> str:
        """The name of the topology's source, for use in a sentence."""
        return "NSDB" if self.source == "nsdb" else "the API"

    @property
    def command_ids(self) -> list[str]:
        """The IDs of the commands whose output the topology was built from. Empty if no host could read the topology."""
        return self.readers[self.host]["evidence"] if self.host in self.readers else []

    @property
    def cut_command_ids(self) -> list[str]:
        """The topology commands whose output was truncated or only partly parsed."""
        return self.readers[self.host]["cut"] if self.host in self.readers else []

    def reason_of(self, host: str) -> str:
        """Return a phrase that explains why the host with this inventory name did not supply the complete topology."""
        status = self.readers.get(host)
        if status and status["reason"]:
            return status["reason"]
        return f"no topology data from {host}"
