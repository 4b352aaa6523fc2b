# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A Cassandra server: its configuration, its CQL handshake and its view of the ring."""

from __future__ import annotations

import re
from typing import Any, Callable, Dict, Literal, Optional, Tuple, TypedDict

from ..annotated import Annotated
from ..parsers import (
    cassandra,
    cassandra_yaml,
    cql,
    nodetool_compactionstats,
    nodetool_describecluster,
    nodetool_info,
    nodetool_tpstats,
    shell_variables,
)
from ..parsers._parsed import Parsed
from ..parsers._sections import placed, sections
from . import _log, _shared
from ._context import Evidence, Missing
from ._daemons import running, silence, takes_connections


class Config(TypedDict):
    """Settings from cassandra.yaml; null if it was not read. Unset values are null."""

    cluster_name: Annotated[str | None, "Name of the cluster."]
    seeds: Annotated[list[str] | None, "Addresses of the seeds."]
    listen_address: Annotated[str | None, "Address for other servers."]
    rpc_address: Annotated[str | None, "Address for clients."]
    native_transport_port: Annotated[int | None, "TCP port of the native protocol."]
    start_native_transport: Annotated[bool | None, "The native protocol is enabled."]
    max_heap_bytes: Annotated[int | None, "Maximum heap size in cassandra-env.sh, in bytes; null if not set."]


class RingMember(TypedDict):
    address: Annotated[str, "The node's address."]
    datacenter: Annotated[str | None, "Its data centre."]
    rack: Annotated[str | None, "Its rack."]
    up: Annotated[bool | None, "This node sees it as up; null if unknown."]
    state: Annotated[Literal["normal", "joining", "leaving", "moving", "stopped"] | None, "Its state in the ring."]
    load_bytes: Annotated[int | None, "Size of its data, in bytes."]
    owns_ratio: Annotated[float | None, "Its share of the data (0 to 1); null if not reported."]
    host_id: Annotated[str | None, "Its UUID."]


class Cassandra(TypedDict):
    """A Cassandra server."""

    running: Annotated[bool | None, "Cassandra is running."]
    native_answers: Annotated[bool | None, "The native port answers a CQL handshake correctly."]
    native_versions: Annotated[list[int] | None, "Supported native protocol versions; null if not reported."]
    config: Config | None
    ring: Annotated[list[RingMember] | None, "The nodes of the ring as this node sees them; null if not reported."]
    uptime_s: Annotated[int | None, "Uptime, in seconds."]
    native_transport: Annotated[bool | None, "The native transport is active."]
    heap_used_bytes: Annotated[int | None, "Heap in use, in bytes."]
    heap_max_bytes: Annotated[int | None, "Maximum heap size, in bytes."]
    exceptions: Annotated[int | None, "Uncaught exceptions since startup (count)."]
    pools: Annotated[list[nodetool_tpstats.Pool] | None, "Thread pools; null if unavailable."]
    dropped: Annotated[list[nodetool_tpstats.Dropped] | None, "Messages dropped since startup, by type; null if unavailable."]
    schema_versions: Annotated[
        list[nodetool_describecluster.SchemaVersion] | None,
        "The cluster's schema versions as seen by this node; null if unavailable.",
    ]
    log: Annotated[_log.Log | None, "Summary of the server's recent log; null if it was not read."]
    compactions: Annotated[nodetool_compactionstats.Compactions | None, "Compactions; null if not requested."]


ITEMS: Tuple[str, ...] = (
    "cassandra.config",
    "cassandra.native_handshake",
    "cassandra.nodetool_status",
    "cassandra.nodetool_details",
    "cassandra.log",
    "cassandra.compactions",
)
GROUPS: Tuple[str, ...] = ("cassandra",)

_PROCESS = re.compile(r"\bCassandraDaemon\b")
_PORT = 9042
_DETAILS = "cassandra.nodetool_details"
_HANDSHAKE = "cassandra.native_handshake"
_CONFIG = ("cluster_name", "seeds", "listen_address", "rpc_address", "native_transport_port", "start_native_transport")


def build(evidence: Evidence) -> Dict[str, Any]:
    """One object."""
    runs = running(evidence, _PROCESS)
    config, environment = _config(evidence)
    answers, versions = _native(evidence, runs, None if config is None else config["native_transport_port"] or _PORT)
    data = {
        # Not every server is called CassandraDaemon.
        "running": answers or runs,
        "native_answers": answers,
        "native_versions": versions,
        "config": None if config is None else {**{name: config[name] for name in _CONFIG}, "max_heap_bytes": environment},
        "ring": evidence.read_optional("cassandra.nodetool_status", cassandra.parse_status, empty_is_known=False),
        **_details(evidence),
        "log": _log.build(evidence, "cassandra.log") if _log.asked(evidence, "cassandra.log") else None,
        "compactions": _compactions(evidence),
    }
    if all(value is None for value in data.values()):
        raise Missing("; ".join(evidence.gaps) or "nothing was collected about Cassandra")
    return data


def _config(evidence: Evidence) -> Tuple[Optional[Any], Optional[int]]:
    """Return the settings in cassandra.yaml, and the heap size in bytes from cassandra-env.sh."""
    try:
        text = evidence.text("cassandra.config")
    except Missing as missing:
        evidence.note_missing(str(missing))
        return None, None
    config, heap = None, None
    for part in sections(text, is_name=lambda name: name == "environment"):
        if not part.name:
            config = evidence.try_take("cassandra.config", placed(cassandra_yaml.parse_config(part.text), part), empty_is_known=False)
            continue
        variables = _shared.parse_shell_variables(part.text).data
        try:
            heap = shell_variables.size_bytes(variables.get("MAX_HEAP_SIZE", ""))
        except ValueError:
            heap = None
    return config, heap


def _compactions(evidence: Evidence) -> Optional[Any]:
    if not _log.asked(evidence, "cassandra.compactions"):
        return None
    return evidence.read_optional("cassandra.compactions", nodetool_compactionstats.parse, empty_is_known=False)


def _details(evidence: Evidence) -> Dict[str, Any]:
    """Node information, thread pools and schema versions; all None if not collected."""
    parts = {}
    output = evidence.output(_DETAILS)
    if output is None:
        evidence.items.remove(_DETAILS)
    else:
        parts = {
            part.name: part for part in sections(output.stdout or "", is_name=lambda name: name in ("info", "tpstats", "describecluster"))
        }

    def read(name: str, parse: Callable[[str], Parsed[Any]]) -> Any:
        if name not in parts:
            return None
        return evidence.try_take(_DETAILS, placed(parse(parts[name].text), parts[name]), empty_is_known=False)

    info = read("info", nodetool_info.parse)
    pools = read("tpstats", nodetool_tpstats.parse)
    cluster = read("describecluster", nodetool_describecluster.parse)
    return {
        "uptime_s": info["uptime_s"] if info else None,
        "native_transport": info["native_transport"] if info else None,
        "heap_used_bytes": info["heap_used_bytes"] if info else None,
        "heap_max_bytes": info["heap_max_bytes"] if info else None,
        "exceptions": info["exceptions"] if info else None,
        "pools": pools["pools"] if pools else None,
        "dropped": pools["dropped"] if pools else None,
        "schema_versions": cluster["schema_versions"] if cluster else None,
    }


def _native(evidence: Evidence, runs: Optional[bool], port: Optional[int]) -> Tuple[Optional[bool], Optional[Any]]:
    """(whether the native port answered as Cassandra does, protocol versions it names)."""
    quiet = silence(evidence, _HANDSHAKE)
    if quiet == "refused":
        return takes_connections(evidence, _HANDSHAKE, runs, port, (_PORT,)), None
    if quiet is not None:
        return False, None
    frame = evidence.read_optional(_HANDSHAKE, cql.parse_frame, accept=(0, 1), empty_is_known=False)
    return (None, None) if frame is None else (frame["answers"], frame["native_versions"])
