# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A Cassandra server: its configuration, its CQL handshake and its view of the ring."""

from __future__ import annotations

from typing import (
    Literal,
    NamedTuple,
    TypedDict,
    TypeVar,
    cast,
)

from ..annotated import Annotated
from ..evidence import Evidence, Parser, sections_by_name, subsystem
from ..parsing.parsed import blank
from ..parsing.sections import Section
from ..services import daemons, log_summary, shell_variables
from . import cassandra, cassandra_yaml, cql, nodetool_compactionstats, nodetool_describecluster, nodetool_info, nodetool_tpstats


class Config(TypedDict):
    """Settings from cassandra.yaml; null if it was not read. Unset values are null."""

    cluster_name: Annotated[str | None, "Name of the cluster."]
    seeds: Annotated[list[str] | None, "Addresses of the seeds."]
    listen_address: Annotated[str | None, "Address for other servers."]
    rpc_address: Annotated[str | None, "Address for clients."]
    native_transport_port: Annotated[int | None, "TCP port of the native protocol."]
    storage_port: Annotated[int | None, "TCP port for the other nodes."]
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
    probe_lost: Annotated[bool | None, "The handshake got no answer in time, but nodetool reports that CQL is served."]
    native_versions: Annotated[list[int] | None, "Supported native protocol versions; null if not reported."]
    config: Config | None
    ring: Annotated[list[RingMember] | None, "The nodes of the ring as this node sees them; null if not reported."]
    uptime_s: Annotated[int | None, "Uptime, in seconds."]
    native_transport: Annotated[bool | None, "The native transport is active."]
    gossip: Annotated[bool | None, "Gossip with the other nodes is active."]
    heap_used_bytes: Annotated[int | None, "Heap in use, in bytes."]
    heap_max_bytes: Annotated[int | None, "Maximum heap size, in bytes."]
    exceptions: Annotated[int | None, "Uncaught exceptions since startup (count)."]
    pools: Annotated[list[nodetool_tpstats.Pool] | None, "Thread pools; null if unavailable."]
    dropped: Annotated[list[nodetool_tpstats.Dropped] | None, "Messages dropped since startup, by type; null if unavailable."]
    schema_versions: Annotated[
        list[nodetool_describecluster.SchemaVersion] | None,
        "The cluster's schema versions as seen by this node; null if unavailable.",
    ]
    log: Annotated[log_summary.Log | None, "Summary of the server's recent log; null if it was not read."]
    compactions: Annotated[nodetool_compactionstats.Compactions | None, "Compactions; null if not requested."]


class _Handshake(NamedTuple):
    """Whether the native port answered as Cassandra does, and the protocol versions that it named."""

    answers: bool | None
    versions: list[int] | None = None


T = TypeVar("T")

_CONFIG = "cassandra.config"
_HANDSHAKE = "cassandra.native_handshake"
_STATUS = "cassandra.nodetool_status"
_DETAILS = "cassandra.nodetool_details"
_LOG = "cassandra.log"
_COMPACTIONS = "cassandra.compactions"


_DEFAULT_PORT = 9042


@subsystem("cassandra", [_CONFIG, _HANDSHAKE, _STATUS, _DETAILS, _LOG, _COMPACTIONS], groups=["cassandra"])
def build(evidence: Evidence) -> Cassandra:
    """The server's configuration, its handshake, and what nodetool reports."""
    running = daemons.is_running(evidence, "cassandra")
    config = _config(evidence)
    handshake = _handshake(evidence, running, config)
    ring = evidence.read_optional(_STATUS, cassandra.parse_status, empty_is_known=False)
    details = _nodetool_sections(evidence)
    info = _read_details(evidence, details.get("info"), nodetool_info.parse) or blank(nodetool_info.Info)
    thread_pools = _read_details(evidence, details.get("tpstats"), nodetool_tpstats.parse)
    cluster = _read_details(evidence, details.get("describecluster"), nodetool_describecluster.parse)

    server = Cassandra(
        # Not every server is called CassandraDaemon.
        running=handshake.answers or running,
        native_answers=handshake.answers,
        probe_lost=None,
        native_versions=handshake.versions,
        config=config,
        ring=cast("list[RingMember] | None", ring),
        uptime_s=info["uptime_s"],
        native_transport=info["native_transport"],
        gossip=info["gossip"],
        heap_used_bytes=info["heap_used_bytes"],
        heap_max_bytes=info["heap_max_bytes"],
        exceptions=info["exceptions"],
        pools=thread_pools["pools"] if thread_pools else None,
        dropped=thread_pools["dropped"] if thread_pools else None,
        schema_versions=cluster["schema_versions"] if cluster else None,
        log=log_summary.build(evidence, _LOG),
        compactions=_compactions(evidence),
    )
    evidence.require_any(server, "nothing was collected about Cassandra")
    server["probe_lost"] = daemons.why_unanswered(evidence, _HANDSHAKE) in ("timeout", "silent") and info["native_transport"] is True
    return server


def _config(evidence: Evidence) -> Config | None:
    """The settings in cassandra.yaml, with the heap size from cassandra-env.sh."""
    text = evidence.text_optional(_CONFIG) or ""
    files = sections_by_name(text, is_name=lambda name: name == "environment")
    if "" not in files:
        return None
    settings = evidence.parse_section(_CONFIG, files[""], cassandra_yaml.parse_config, empty_is_known=False)
    if settings is None:
        return None
    environment = shell_variables.parse(files["environment"].text).data if "environment" in files else {}
    return Config(
        cluster_name=settings["cluster_name"],
        seeds=settings["seeds"],
        listen_address=settings["listen_address"],
        rpc_address=settings["rpc_address"],
        native_transport_port=settings["native_transport_port"],
        storage_port=settings["storage_port"],
        start_native_transport=settings["start_native_transport"],
        max_heap_bytes=daemons.max_heap_bytes(environment),
    )


def _handshake(evidence: Evidence, running: bool | None, config: Config | None) -> _Handshake:
    no_answer = daemons.why_unanswered(evidence, _HANDSHAKE)
    if no_answer == "refused" and not daemons.refusal_is_conclusive(evidence, _HANDSHAKE, running, _native_port(config), (_DEFAULT_PORT,)):
        return _Handshake(answers=None)
    if no_answer is not None:
        return _Handshake(answers=False)
    frame = evidence.read_optional(_HANDSHAKE, cql.parse_frame, accept=(0, 1), empty_is_known=False)
    if frame is None:
        return _Handshake(answers=None)
    return _Handshake(frame["answers"], frame["native_versions"])


def _native_port(config: Config | None) -> int | None:
    if config is None:
        return None
    return config["native_transport_port"] or _DEFAULT_PORT


def _nodetool_sections(evidence: Evidence) -> dict[str, Section]:
    """The output of each nodetool subcommand; empty if they were not run."""
    if not evidence.was_collected(_DETAILS):
        return {}
    return sections_by_name(evidence.stdout(_DETAILS), is_name=lambda name: name in ("info", "tpstats", "describecluster"))


def _read_details(evidence: Evidence, section: Section | None, parse: Parser[T]) -> T | None:
    if section is None:
        return None
    return evidence.parse_section(_DETAILS, section, parse, empty_is_known=False)


def _compactions(evidence: Evidence) -> nodetool_compactionstats.Compactions | None:
    if not evidence.was_collected(_COMPACTIONS):
        return None
    return evidence.read_optional(_COMPACTIONS, nodetool_compactionstats.parse, empty_is_known=False)
