# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read the agent's host ID and settings from its configuration files and from mn-conf."""

from __future__ import annotations

import re
from typing import Mapping, TypedDict

from ..annotated import Annotated
from ..collector.command import COMMAND_NOT_FOUND
from ..evidence import Evidence, complete_lines, file_sections
from ..parsing.lines import Scan, nonblank
from ..parsing.numbers import maybe_integer
from ..parsing.parsed import Parsed
from ..parsing.sections import sections
from ..services import daemons, logback_xml, shell_variables
from . import midolman_conf, mn_conf


class Config(TypedDict):
    """Settings from the host's configuration files; null if there are none."""

    zookeeper_servers: Annotated[
        list[str] | None,
        "Configured ZooKeeper servers as address:port. The startup environment overrides the file.",
    ]
    root_key: Annotated[str | None, "MidoNet's root path in ZooKeeper."]
    cassandra_servers: Annotated[
        list[str] | None,
        "Configured Cassandra servers as address:port; null when the file does not name them (5.x keeps them in ZooKeeper).",
    ]
    max_flow_count: Annotated[int | None, "Configured flow limit (count); null if not set."]
    vxlan_overlay_udp_port: Annotated[int | None, "Configured UDP port for tunnels; null if not set."]
    vxlan_vtep_udp_port: Annotated[int | None, "Configured UDP port for hardware VTEPs; null if not set."]
    dhcp_mtu_bytes: Annotated[int | None, "Configured maximum MTU for DHCP, in bytes; null if not set."]
    log_level: Annotated[str | None, "Root log level in logback.xml, in upper case; null if not set. Since 2015.03, mn-conf overrides it."]
    max_heap_bytes: Annotated[int | None, "Maximum heap size in the start script, in bytes; null if not set."]
    jmx_port: Annotated[int | None, "JMX port in the start script; 0 if JMX is disabled, and null if not set or not recorded."]
    watchdog_disabled: Annotated[bool | None, "The start script disables the watchdog; null if it was not read."]


class Settings(TypedDict):
    """Effective settings from mn-conf; null if it was not run or does not exist (before 2015.03)."""

    of_host: Annotated[bool, "True for the host's own settings; false for the default template, which only lists overrides."]
    log_level: Annotated[str | None, "Level of the agent's root logger, in upper case."]
    cluster_log_level: Annotated[str | None, "Level of the cluster's root logger, in upper case; null if not set."]
    max_flow_count: Annotated[int | None, "Flow limit (count)."]
    vxlan_overlay_udp_port: Annotated[int | None, "UDP port for tunnels between hosts."]
    vxlan_vtep_udp_port: Annotated[int | None, "UDP port for hardware VTEPs."]
    vxlan_recirculate_udp_port: Annotated[int | None, "UDP port for recirculation (5.1 and newer); null if not set."]
    dhcp_mtu_bytes: Annotated[int | None, "Maximum MTU announced by DHCP, in bytes; null if not set."]
    max_bgp_peer_routes: Annotated[int | None, "Route limit per BGP peer (count); null if not set."]
    cassandra_servers: Annotated[list[str] | None, "Cassandra servers as address:port; empty: none are used."]
    legacy_push_state: Annotated[bool | None, "Flow state is also written to Cassandra (5.2.1 and newer); null if not set."]
    local_push_state: Annotated[bool | None, "Flow state is also sent to the host's minion (5.2.1 and newer); null if not set."]
    flow_state_port: Annotated[int | None, "UDP and TCP port of that minion (5.2 and newer); null if not set."]
    metadata_enabled: Annotated[bool, "The agent serves Nova's metadata to its VMs (5.0 and newer)."]
    nova_metadata_url: Annotated[str | None, "Where it forwards their requests; null if not set or not recorded."]


CONFIG = "agent.config"
SETTINGS = "agent.settings"
_ZOOKEEPER_PORT = 2181
_CASSANDRA_PORT = 9042
_BOOLEANS = {"true": True, "yes": True, "on": True, "false": False, "no": False, "off": False}
_UUID = re.compile(r"host_uuid\s*[=:]\s*([0-9a-fA-F]{8}(?:-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12})")


def read_config(evidence: Evidence) -> Config | None:
    """Read the settings in midolman.conf or midonet.conf, the start script's environment file, and logback.xml.

    The result is None if none of these files was collected.
    """
    text = evidence.text_optional(CONFIG)
    if text is None:
        return None
    if evidence.ended_early(CONFIG):
        text = complete_lines(text)  # "10.0.0.18:218" may have been 10.0.0.18:2181
    files = file_sections(text)
    values: dict[str, str] = {}
    environment = None
    log_level = None
    has_main_file = False
    for file in files:
        if file.name.endswith("-env.sh"):
            environment = evidence.parse_section(CONFIG, file, shell_variables.parse)
        elif file.name.endswith(".xml"):
            logback = evidence.parse_section(CONFIG, file, logback_xml.parse)
            log_level = logback["root_level"] if logback else None
        else:
            has_main_file = True
            file_values = evidence.parse_section(CONFIG, file, midolman_conf.parse) or {}
            values = {**file_values, **values}  # midolman.conf comes first and takes precedence
    if not has_main_file:
        evidence.note_gap(f"{CONFIG}: midolman.conf and midonet.conf are both missing", CONFIG)
    if not files:
        return None
    return _build_config(values, environment, log_level)


def _build_config(values: Mapping[str, str], environment: Mapping[str, str] | None, log_level: str | None) -> Config:
    """Combine the contents of the agent's configuration files into the Config fact.

    Args:
        values: The settings in midolman.conf and midonet.conf, by dotted name.
        environment: The shell variables in the start script's *-env.sh; None if that file was not read.
        log_level: The root log level in logback.xml.
    """
    variables = environment or {}
    zookeeper_servers = variables.get("MIDO_ZOOKEEPER_HOSTS") or values.get("zookeeper.zookeeper_hosts")
    return Config(
        zookeeper_servers=daemons.server_list(zookeeper_servers, _ZOOKEEPER_PORT),
        root_key=values.get("zookeeper.root_key") or values.get("zookeeper.midolman_root_key"),
        cassandra_servers=daemons.server_list(values.get("cassandra.servers"), _CASSANDRA_PORT),
        max_flow_count=_integer(values.get("datapath.max_flow_count")),
        vxlan_overlay_udp_port=_integer(values.get("datapath.vxlan_overlay_udp_port")),
        vxlan_vtep_udp_port=_integer(values.get("datapath.vxlan_vtep_udp_port")),
        dhcp_mtu_bytes=_integer(values.get("midolman.dhcp_mtu")),
        log_level=log_level,
        max_heap_bytes=daemons.max_heap_bytes(variables),
        jmx_port=0 if variables.get("JMXDISABLE") else _integer(variables.get("JMX_PORT")),
        watchdog_disabled=None if environment is None else "WATCHDOG_DISABLE" in environment,
    )


def read_settings(evidence: Evidence) -> Settings | None:
    """Read the agent's effective settings from the output of mn-conf, or return None if they are unavailable.

    The output is headed "local" for the host's own settings, or "default" for the default template. The facts still count as complete if
    mn-conf was not run or does not exist (before 2015.03).
    """
    if not evidence.was_collected(SETTINGS):
        return None
    if evidence.exit_code(SETTINGS) == COMMAND_NOT_FOUND and not evidence.stdout(SETTINGS).strip():
        return None
    # mn-conf's output is piped through grep, which exits with 1 if no line matches.
    text = evidence.text_optional(SETTINGS, accept=(0, 1))
    if text is None:
        return None
    dumps = sections(text, is_name=lambda name: name in ("local", "default"))
    dump = next((section for section in dumps if section.name), None)
    values = evidence.parse_nonblank_section(SETTINGS, dump, mn_conf.parse)
    if dump is None or values is None:
        if not evidence.ended_early(SETTINGS):  # text_optional() has already reported output that was cut short
            reason = evidence.error_line(SETTINGS) or "the tool printed nothing"
            evidence.note_gap(f"{SETTINGS}: {reason}", SETTINGS)
        return None
    return Settings(
        of_host=dump.name == "local",
        log_level=_log_level(values.get("agent.loggers.root")),
        cluster_log_level=_log_level(values.get("cluster.loggers.root")),
        max_flow_count=_integer(values.get("agent.datapath.max_flow_count")),
        vxlan_overlay_udp_port=_integer(values.get("agent.datapath.vxlan_overlay_udp_port")),
        vxlan_vtep_udp_port=_integer(values.get("agent.datapath.vxlan_vtep_udp_port")),
        vxlan_recirculate_udp_port=_integer(values.get("agent.datapath.vxlan_recirculate_udp_port")),
        dhcp_mtu_bytes=_integer(values.get("agent.midolman.dhcp_mtu")),
        max_bgp_peer_routes=_integer(values.get("agent.router.max_bgp_peer_routes")),
        cassandra_servers=daemons.server_list(values.get("cassandra.servers"), _CASSANDRA_PORT),
        legacy_push_state=_BOOLEANS.get(str(values.get("agent.minions.flow_state.legacy_push_state")).lower()),
        local_push_state=_BOOLEANS.get(str(values.get("agent.minions.flow_state.local_push_state")).lower()),
        flow_state_port=_integer(values.get("agent.minions.flow_state.port")),
        metadata_enabled=values.get("agent.openstack.metadata.enabled") in (True, "true"),
        nova_metadata_url=_url(values.get("agent.openstack.metadata.nova_metadata_url")),
    )


def _url(value: object) -> str | None:
    """Return the setting if it is a URL, or else None.

    In older records, redaction has masked the whole value.
    """
    return value if isinstance(value, str) and "://" in value else None


def _log_level(value: object) -> str | None:
    """Return a log level setting in upper case, or None if it is not a string."""
    return value.upper() if isinstance(value, str) else None


def _integer(value: object) -> int | None:
    """Convert a setting that is an integer or a string of digits to an integer, and anything else to None."""
    if isinstance(value, str):
        return maybe_integer(value)
    if isinstance(value, int) and not isinstance(value, bool):
        return value
    return None


def parse_host_id(text: str) -> Parsed[str | None]:
    """Parse the host's UUID from midonet_host_id.properties (5.x) or host_uuid.properties.

    The UUID is returned in lower case. If there are several, the last one wins, as in any Java properties file.

    Example:
        #Thu Jul 23 10:12:13 JST 2015
        host_uuid=8f1d5e0a-9c1b-4b3a-8d57-2f9a3d1c0b11
    """
    scan = Scan(text)
    host_id: str | None = None
    for line, stripped in nonblank(text):
        match = _UUID.fullmatch(stripped)
        if match is not None:
            host_id = match.group(1).lower()
        elif not stripped.startswith(("#", "!")):
            scan.reject(line)
    return scan.result(host_id, understood=host_id is not None)
