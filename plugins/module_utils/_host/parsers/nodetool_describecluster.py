# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read nodetool describecluster of Cassandra 2.x to 5.x.

    Cluster Information:
            Name: midonet
            Snitch: org.apache.cassandra.locator.SimpleSnitch
            Partitioner: org.apache.cassandra.dht.Murmur3Partitioner
            Schema versions:
                    d03783d7-b468-3c1a-82f1-8e30b2edde8b: [172.16.1.16, 172.16.2.17]

                    UNREACHABLE: [172.16.2.18]

4.0 and newer also print node counts, versions and keyspaces.
"""

from __future__ import annotations

import re
from typing import List, Optional, TypedDict

from ..annotated import Annotated
from ._lines import nonblank, outcome, unread
from ._nodetool import ERROR, is_noise
from ._parsed import Parsed, Unread


class SchemaVersion(TypedDict):
    """The nodes that share a schema version. The version is None for unreachable nodes."""

    version: Annotated[Optional[str], "Its UUID; null for nodes that did not answer."]
    nodes: Annotated[List[str], "Addresses of the nodes that have it."]


class Cluster(TypedDict):
    """The nodes, grouped by schema version."""

    schema_versions: List[SchemaVersion]


_PART = re.compile(r"(Cluster Information|Schema versions|Stats for all nodes|Data Centers|Database versions|Keyspaces) ?:")
_SETTING = re.compile(r"(Name|Snitch|DynamicEndPointSnitch|Partitioner): ?(.*)")
_SCHEMA = re.compile(r"([0-9a-fA-F]{8}(?:-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12}|UNREACHABLE): \[([^\]]{0,100000})\]")
_DATABASE = re.compile(r"([0-9][\w.+~-]{0,40}): \[[^\]]{0,100000}\]")
_KEYSPACE = re.compile(r"(\S{1,100}) -> Replication class: (\w{1,200}) \{([^}]{0,2000})\}")
_OTHER = re.compile(r"(?:Live|Joining|Moving|Leaving|Unreachable): [0-9]+|\S+ #Nodes: [0-9]+ #Down: [0-9]+")


def parse(text: str) -> Parsed[Cluster]:
    """Without a version of the schema the answer is partial."""
    data = Cluster(schema_versions=[])
    not_read: List[Unread] = []
    error: Optional[str] = None
    part = ""
    cut = False
    for line, stripped in nonblank(text):
        heading = _PART.fullmatch(stripped)
        if not line.terminated:
            cut = True
        elif heading:
            part = heading.group(1)
        elif ERROR.match(stripped) and not part:
            error = error or stripped[:300]
        elif not (_take(stripped, part, data) or is_noise(stripped)):
            not_read.append(unread(line))
    return outcome(text, data, bool(part), not_read, error, cut or (bool(part) and not data["schema_versions"]))


def _take(text: str, part: str, data: Cluster) -> bool:
    schema = _SCHEMA.fullmatch(text) if part == "Schema versions" else None
    if schema is None:
        return any(pattern.fullmatch(text) for pattern in (_SETTING, _DATABASE, _KEYSPACE, _OTHER))
    nodes = [node.strip() for node in schema.group(2).split(",") if node.strip()]
    version = None if schema.group(1) == "UNREACHABLE" else schema.group(1).lower()
    data["schema_versions"].append(SchemaVersion(version=version, nodes=nodes))
    return True
