# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read ZooKeeper's configuration, 3.3 to 3.10: the Java properties in zoo.cfg, and the file myid."""

from __future__ import annotations

import re
from typing import TypedDict

from ..annotated import Annotated
from ..parsing.lines import Scan, lines, nonblank, outcome, strip_ansi, unparsed_line
from ..parsing.numbers import maybe_integer, optional_int
from ..parsing.parsed import Parsed
from .java_properties import java_properties


class Server(TypedDict):
    """A member of the ensemble, from a server.N line of zoo.cfg."""

    id: Annotated[int, "The server's number."]
    host: Annotated[str, "Its address or name."]
    peer_port: Annotated[int | None, "TCP port on which followers reach the leader."]
    election_port: Annotated[int | None, "TCP port for elections."]
    observer: Annotated[bool, "It is an observer and does not vote."]


class Config(TypedDict):
    """Settings from zoo.cfg and myid; null when they were not read."""

    servers: Annotated[list[Server] | None, "The ensemble; empty for a standalone server, null when its lines were not read."]
    my_id: Annotated[int | None, "This server's own number; null when the myid file was not read."]
    client_port: Annotated[int | None, "TCP port for clients; null if not set."]
    secure_client_port: Annotated[int | None, "TCP port for clients that use TLS; null if not set."]
    requires_authentication: Annotated[bool, "Clients must authenticate."]
    data_dir: Annotated[str | None, "The snapshot directory."]
    data_log_dir: Annotated[str | None, "The transaction log directory; null if it is data_dir."]
    purge_interval: Annotated[str | None, "autopurge.purgeInterval, in hours unless it has a unit; null if not set."]


_SERVER_SETTING_NAME = re.compile(r"server\.([0-9]{1,9})")
_KNOWN_SETTINGS = frozenset(
    "clientPort secureClientPort dataDir dataLogDir tickTime initLimit syncLimit maxClientCnxns minSessionTimeout maxSessionTimeout"
    " serverId dataDirSize dataLogSize dynamicConfigFile autopurge.purgeInterval autopurge.snapRetainCount 4lw.commands.whitelist"
    " electionAlg".split()
)
# Settings that make clients authenticate. Each can also be set as a Java system property, with the prefix "zookeeper.".
AUTHENTICATION_SWITCHES = ("sessionRequireClientSASLAuth", "enforce.auth.enabled")
_PLAIN_PORT_FIELD, _TLS_PORT_FIELD = 1, 2  # indexes of the client ports among the semicolon-separated fields of a server.N line
_SETTING_NAME = re.compile(r"\w[\w.\-]*")


def parse_config(text: str, my_id: int | None = None) -> Parsed[Config]:
    """Parse a zoo.cfg file.

    Settings that the file omits are None, because ZooKeeper's defaults depend on its version.

    Args:
        my_id: The ID in this server's myid file, if known. It selects the server.N line that may hold the client ports.
    """
    scan = Scan(text)
    settings = read_settings(scan)
    config = Config(
        servers=_parse_servers(settings),
        my_id=my_id,
        client_port=maybe_integer(settings.get("clientPort", "")) or _client_port_from_server_lines(settings, _PLAIN_PORT_FIELD, my_id),
        secure_client_port=maybe_integer(settings.get("secureClientPort", ""))
        or _client_port_from_server_lines(settings, _TLS_PORT_FIELD, my_id),
        requires_authentication=any(settings.get(name, "").lower() == "true" for name in AUTHENTICATION_SWITCHES),
        data_dir=settings.get("dataDir"),
        data_log_dir=settings.get("dataLogDir"),
        purge_interval=settings.get("autopurge.purgeInterval"),
    )
    return scan.result(config, understood=bool(settings))


def parse_my_id(text: str) -> Parsed[int | None]:
    """Parse the myid file, which holds the server's ID in the ensemble; the value is None unless it is an integer."""
    number = maybe_integer(strip_ansi(text).strip())
    if number is None:
        return outcome(text, None, understood=False, unparsed=[unparsed_line(line) for line, _stripped in nonblank(text)])
    return outcome(text, number, understood=True, unparsed=[])


def read_settings(scan: Scan) -> dict[str, str]:
    """Parse ZooKeeper's settings from text in the Java properties format.

    Invalid lines are recorded in `scan`.

    Returns:
        The values by setting name; empty if the text does not look like a ZooKeeper configuration.
    """
    settings: dict[str, str] = {}
    all_lines = lines(scan.text)
    for number, name, value in java_properties(strip_ansi(scan.text)):
        is_malformed_server = _SERVER_SETTING_NAME.fullmatch(name) and _parse_server(number=0, value=value) is None
        if is_malformed_server or not _SETTING_NAME.fullmatch(name):
            scan.reject(all_lines[number - 1])
        else:
            settings[name] = value
    scan.truncated = scan.text.rstrip("\r\n").endswith("\\")
    # Any two words look like a setting, so at least one must be recognisably ZooKeeper's.
    if not any(name in _KNOWN_SETTINGS or _SERVER_SETTING_NAME.fullmatch(name) for name in settings):
        scan.reject_all()
        return {}
    return settings


def _parse_servers(settings: dict[str, str]) -> list[Server] | None:
    """Return the ensemble's servers sorted by ID, or None if they are listed in a dynamic configuration file instead."""
    servers = []
    for name, value in settings.items():
        server_name = _SERVER_SETTING_NAME.fullmatch(name)
        server = _parse_server(int(server_name.group(1)), value) if server_name else None
        if server is not None:
            servers.append(server)
    if not servers and "dynamicConfigFile" in settings:
        return None
    return sorted(servers, key=lambda server: server["id"])


def _parse_server(number: int, value: str) -> Server | None:
    """Parse the value of the setting `server.<number>`, or return None if it is malformed.

    The format is ``zk1:2888:3888[:observer][;[address:]2181]``, and the host may be an IPv6 address in brackets. Since 3.6, a server can
    have several addresses separated by "|"; only the first is used here.
    """
    value = value.split(";", 1)[0].split("|", 1)[0].strip()
    match = re.fullmatch(r"(\[[0-9a-fA-F:.%]+\]|[^\s:\[\]]+)(?::([0-9]{1,5}))?(?::([0-9]{1,5}))?(?::(participant|observer))?", value)
    if match is None:
        return None
    host, peer, election, kind = match.groups()
    return {
        "id": number,
        "host": host.strip("[]"),
        "peer_port": optional_int(peer),
        "election_port": optional_int(election),
        "observer": kind == "observer",
    }


def _client_port_from_server_lines(settings: dict[str, str], position: int, my_id: int | None) -> int | None:
    """Return the plain or TLS client port from the server.N lines, or None if it is missing or ambiguous.

    A line can end with ``;[address:]plain``, and since 3.10 with ``;[[address:]plain];[address:]tls``. The line of server `my_id` is used
    if it exists. Otherwise all lines that have the port must agree.

    Args:
        position: The semicolon-separated field to read: 1 for the plain port, or 2 for the TLS port.
    """
    own_line = settings.get(f"server.{my_id}")
    server_lines = [own_line] if own_line else [value for name, value in settings.items() if _SERVER_SETTING_NAME.fullmatch(name)]
    endpoints = (line.split(";")[position] for line in server_lines if line.count(";") >= position)
    ports = {endpoint.rpartition(":")[2].strip() for endpoint in endpoints}
    return maybe_integer(ports.pop()) if len(ports) == 1 else None
