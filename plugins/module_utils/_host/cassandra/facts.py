# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Facts about a Cassandra server: its configuration, its CQL handshake and its view of the ring."""

from __future__ import annotations

from typing import TypeVar

from ..annotated import Annotated
from ..evidence import Evidence, Parser, sections_by_name, subsystem
from ..parsing.parsed import blank
from ..services import daemons, log_summary, shell_variables
from . import nodetool
from .cassandra_yaml import Config, parse_config
from .cql import Handshake, parse_frame


class Cassandra(Handshake, nodetool.Info, nodetool.Pools):
    """A Cassandra server."""

    running: Annotated[bool | None, "Cassandra is running."]
    probe_failure: Annotated[str | None, "Why a running server did not respond to the handshake, as a clause; otherwise null."]
    config: Config | None
    ring: Annotated[list[nodetool.RingMember] | None, "The nodes of the ring as this node sees them; null if not reported."]
    schema_versions: Annotated[
        list[nodetool.SchemaVersion] | None,
        "The cluster's schema versions as seen by this node; null if unavailable.",
    ]
    log: Annotated[log_summary.Log | None, "Summary of the server's recent log; null if it was not read."]
    compactions: Annotated[nodetool.Compactions | None, "Compactions; null if not requested."]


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
    """Build a Cassandra server's facts from its configuration, a CQL handshake, nodetool's output and its log.

    Raises:
        Missing: Nothing was collected about Cassandra.
    """
    running = daemons.is_running(evidence, "cassandra")
    config = _read_config(evidence)
    handshake = _read_handshake(evidence, running, config)
    ring = evidence.read_optional(_STATUS, nodetool.parse_nodetool_status, allow_empty=False)
    info = _read_nodetool_section(evidence, "info", nodetool.parse_nodetool_info) or blank(nodetool.Info)
    thread_pools = _read_nodetool_section(evidence, "tpstats", nodetool.parse_nodetool_tpstats) or blank(nodetool.Pools)

    server = Cassandra(
        **handshake,
        **info,
        **thread_pools,
        # A successful handshake also counts, because the process is not always called CassandraDaemon.
        running=handshake["native_answers"] or running,
        probe_failure=daemons.describe_no_response(daemons.no_response_reason(evidence, _HANDSHAKE), running),
        config=config,
        ring=ring,
        schema_versions=_read_nodetool_section(evidence, "describecluster", nodetool.parse_nodetool_describecluster),
        log=log_summary.build(evidence, _LOG),
        compactions=_read_compactions(evidence),
    )
    evidence.require_any(server, "nothing was collected about Cassandra")
    return server


def _read_config(evidence: Evidence) -> Config | None:
    """Return the settings in cassandra.yaml with the heap size from cassandra-env.sh, or None if cassandra.yaml was not read.

    The command prints cassandra.yaml first, as an unnamed section, and then cassandra-env.sh as the section "environment".
    """
    text = evidence.text_optional(_CONFIG) or ""
    files = sections_by_name(text, is_name=lambda name: name == "environment")
    config = evidence.parse_section(_CONFIG, files.get(""), parse_config, allow_empty=False)
    if config and "environment" in files:
        config["max_heap_bytes"] = daemons.max_heap_bytes(shell_variables.parse(files["environment"].text).data)
    return config


def _read_handshake(evidence: Evidence, running: bool | None, config: Config | None) -> Handshake:
    """Return the result of the CQL handshake with the local server; all fields are None if it is unknown.

    A refused connection is not counted as a failure if Cassandra may be listening on another address or port than the one probed. `running`
    (whether its process exists) and `config` help to decide that.
    """
    failure_reason = daemons.no_response_reason(evidence, _HANDSHAKE)
    if failure_reason == "refused":
        is_conclusive = daemons.refusal_is_conclusive(evidence, _HANDSHAKE, running, _native_port(config), (_DEFAULT_PORT,))
        if not is_conclusive:
            return blank(Handshake)
    if failure_reason is not None:
        return Handshake(native_answers=False, native_versions=None)
    return evidence.read_optional(_HANDSHAKE, parse_frame, accept=(0, 1), allow_empty=False) or blank(Handshake)


def _native_port(config: Config | None) -> int | None:
    """Return the TCP port for CQL clients, or None if the configuration was not read."""
    if config is None:
        return None
    return config["native_transport_port"] or _DEFAULT_PORT


def _read_nodetool_section(evidence: Evidence, subcommand: str, parse: Parser[T]) -> T | None:
    """Parse the output of nodetool's "info", "tpstats" or "describecluster", or return None if it is unavailable.

    One collector command runs all three subcommands and prints a section for each.
    """
    if not evidence.was_collected(_DETAILS):
        return None
    outputs = sections_by_name(evidence.stdout(_DETAILS), is_name=lambda name: name in ("info", "tpstats", "describecluster"))
    return evidence.parse_section(_DETAILS, outputs.get(subcommand), parse, allow_empty=False)


def _read_compactions(evidence: Evidence) -> nodetool.Compactions | None:
    """Parse the output of ``nodetool compactionstats``, or return None if it was not collected or is unusable."""
    if not evidence.was_collected(_COMPACTIONS):
        return None
    return evidence.read_optional(_COMPACTIONS, nodetool.parse_nodetool_compactionstats, allow_empty=False)
