# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Where a topology comes from, when its objects were written, and which of them are broken."""

from __future__ import annotations

from typing import Annotated, Literal

from msgspec import Struct, field

from .....module_utils._host.facts import CollectionStatus


class BrokenObject(Struct, frozen=True):
    """An object that is malformed, or that lists one that does not exist."""

    kind: Annotated[str, "Its class in NSDB, such as Chain."]
    id: Annotated[str, "Its UUID, or that of the object that it belongs to."]
    missing: Annotated[str | None, "UUID of the rule or route that it lists in vain; null if the object itself is malformed."] = None


class Change(Struct):
    """The last write to an object. A deleted object leaves none, but the objects that listed it are written again."""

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
    unread: Annotated[int, "Those of them that were not read (count)."]


class Origin(Struct):
    """Who read the topology.

    host     inventory name of the host whose reading is used; empty if none could read anything
    reason   why it is missing or incomplete; empty if nothing is wrong
    readers  how well each host that tried has done
    """

    source: Annotated[Literal["nsdb", "api"] | None, "Where it was read: in ZooKeeper, or through the API."] = None
    reading: Annotated[SnapshotInfo | None, "How ZooKeeper was read; null if it was not."] = None
    host: str = ""
    reason: str = ""
    readers: dict[str, CollectionStatus] = field(default_factory=dict)
    nsdb_failure: str = ""  # if the API stands in: what the first host that tried NSDB has met
    vteps_host: str = ""  # if another host's API has listed the VTEPs
    is_legacy_nsdb: bool = False  # read from the tree of 2015.06 or older

    @property
    def source_name(self) -> str:
        """For use in a sentence."""
        return "NSDB" if self.source == "nsdb" else "the API"

    @property
    def command_ids(self) -> list[str]:
        """The commands whose output the topology was built from."""
        return self.readers[self.host]["evidence"] if self.host in self.readers else []

    @property
    def cut_command_ids(self) -> list[str]:
        """Those of them whose output was cut, or only partly understood."""
        return self.readers[self.host]["cut"] if self.host in self.readers else []

    def reason_of(self, host: str) -> str:
        """Why one host's reading is not the whole topology."""
        about = self.readers.get(host)
        return (about and about["reason"]) or f"no topology data from {host}"
