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
from typing import TypedDict

from ..annotated import Annotated
from ..parsing.lines import Scan
from ..parsing.parsed import Parsed
from ..parsing.strings import split_commas
from .nodetool import ERROR, is_noise


class SchemaVersion(TypedDict):
    """The nodes that share a schema version. The version is None for unreachable nodes."""

    version: Annotated[str | None, "Its UUID; null for nodes that did not answer."]
    nodes: Annotated[list[str], "Addresses of the nodes that have it."]


class Cluster(TypedDict):
    """The nodes, grouped by schema version."""

    schema_versions: list[SchemaVersion]


_HEADING = re.compile(r"(Cluster Information|Schema versions|Stats for all nodes|Data Centers|Database versions|Keyspaces) ?:")
_SETTING = re.compile(r"(Name|Snitch|DynamicEndPointSnitch|Partitioner): ?(.*)")
_SCHEMA = re.compile(r"([0-9a-fA-F]{8}(?:-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12}|UNREACHABLE): \[([^\]]{0,100000})\]")
_DATABASE = re.compile(r"([0-9][\w.+~-]{0,40}): \[[^\]]{0,100000}\]")
_KEYSPACE = re.compile(r"(\S{1,100}) -> Replication class: (\w{1,200}) \{([^}]{0,2000})\}")
_OTHER = re.compile(r"(?:Live|Joining|Moving|Leaving|Unreachable): [0-9]+|\S+ #Nodes: [0-9]+ #Down: [0-9]+")


def parse(text: str) -> Parsed[Cluster]:
    """Without a version of the schema the answer is partial."""
    scan = Scan(text)
    versions: list[SchemaVersion] = []
    section = ""
    for line, stripped in scan.complete_lines(reject_truncated=False):
        if heading := _HEADING.fullmatch(stripped):
            section = heading.group(1)
        elif not section and ERROR.match(stripped):
            scan.note_error(stripped)
        elif section == "Schema versions" and (schema := _SCHEMA.fullmatch(stripped)):
            versions.append(_schema_version(*schema.groups()))
        elif not _is_ignored(stripped):
            scan.reject(line)
    return scan.result(Cluster(schema_versions=versions), understood=bool(section), incomplete=not versions)


def _schema_version(version: str, nodes: str) -> SchemaVersion:
    return SchemaVersion(version=None if version == "UNREACHABLE" else version.lower(), nodes=split_commas(nodes))


def _is_ignored(line: str) -> bool:
    return is_noise(line) or any(pattern.fullmatch(line) for pattern in (_SETTING, _DATABASE, _KEYSPACE, _OTHER))
