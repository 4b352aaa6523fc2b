# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read the relevant settings from cassandra.yaml.

A managed host has no YAML library, and nothing here needs one: all settings but the seeds are ``name: value`` at the start of
a line. The seeds are somewhere under seed_provider, as ``- seeds: "10.0.0.1,10.0.0.2"``.
"""

from __future__ import annotations

import re
from typing import TypedDict

from ..annotated import Annotated
from ..parsing.lines import Scan, nonblank
from ..parsing.numbers import maybe_integer
from ..parsing.parsed import Parsed
from ..parsing.strings import split_commas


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


_TOP_LEVEL_SETTING = re.compile(r"([A-Za-z_][\w.\-]*)\s*:(?:\s+(.*))?")
_SEEDS = re.compile(r"(?:-\s+)*[\"']?seeds[\"']?\s*:\s*(.*)")
_INDENTED = re.compile(r"\s*(?:- )*(?:[\w.\"'/$-]+\s*:(?:\s.*)?|- .*|-|[\[\]{}\"'].*|.*[,\]}])|\s*(?:- )+[^:]*")
_SINGLE_QUOTED = re.compile(r"'([^']*(?:''[^']*)*)")  # YAML escapes a single quote by doubling it
_DOCUMENT_MARKER = re.compile(r"(?:---|\.\.\.)(?:\s.*)?|%YAML.*")
_WANTED_KEYS = (
    "cluster_name",
    "listen_address",
    "listen_interface",
    "broadcast_address",
    "rpc_address",
    "rpc_interface",
    "broadcast_rpc_address",
    "native_transport_port",
    "storage_port",
    "start_native_transport",
    "endpoint_snitch",
)
# A file must have at least one of these keys to be accepted as cassandra.yaml.
_CASSANDRA_KEYS = frozenset((*_WANTED_KEYS, "seed_provider", "num_tokens", "partitioner", "data_file_directories", "commitlog_directory"))
_NULLS = ("", "~", "null", "Null", "NULL")
_BOOLEANS = {"true": True, "yes": True, "on": True, "false": False, "no": False, "off": False}


def parse_config(text: str) -> Parsed[Config]:
    """Parse the cluster name, seeds, addresses and ports from cassandra.yaml.

    An absent setting is None, because the defaults differ between versions. Seeds are returned without their ports. max_heap_bytes is
    always None, because the heap size is set in cassandra-env.sh.
    """
    scan = Scan(text)
    settings: dict[str, str] = {}
    seeds: str | None = None
    current_key: str | None = None
    for line, stripped in nonblank(text):
        if stripped.startswith("#") or _DOCUMENT_MARKER.fullmatch(line.text):
            continue
        setting = _TOP_LEVEL_SETTING.fullmatch(line.text)
        if not line.terminated and _may_hold_wanted_value(setting, current_key):
            # A missing final newline is legal, but the last value may then be truncated.
            scan.truncated = True
        elif setting:
            current_key, value = setting.groups("")
            settings[current_key] = _parse_scalar(value)
        elif current_key is None or not _is_nested(line.text):
            scan.reject(line)
        elif current_key == "seed_provider" and (seed_list := _SEEDS.fullmatch(stripped)):
            seeds = _parse_scalar(seed_list.group(1))
    if _CASSANDRA_KEYS.isdisjoint(settings):
        # Any line with a colon looks like a setting, so this may not be Cassandra's file.
        scan.reject_all()
        return scan.result(_build_config({}, seeds), understood=False)
    return scan.result(_build_config(settings, seeds), understood=True)


def _may_hold_wanted_value(setting: re.Match[str] | None, current_key: str | None) -> bool:
    """Return whether an unterminated last line may hold a setting that matters, so that its truncation must be reported.

    Args:
        setting: The line matched as a top-level "name: value". None for any other line, which could be part of any setting.
        current_key: The last top-level key before the line. The seeds are nested under "seed_provider".
    """
    return current_key == "seed_provider" or setting is None or setting.group(1) in _WANTED_KEYS


def _is_nested(line: str) -> bool:
    """Return whether a non-empty line of YAML continues the value of the top-level setting above it."""
    is_indented = line[0].isspace() or line[0] in "-]}"
    return is_indented and _INDENTED.fullmatch(line) is not None


def _build_config(settings: dict[str, str], seeds: str | None) -> Config:
    """Convert the raw top-level settings and the comma-separated seeds to typed values."""

    def optional_string(name: str) -> str | None:
        """Return a setting's value, or None if it is absent or a YAML null."""
        value = settings.get(name, "")
        return None if value in _NULLS else value

    return {
        "cluster_name": optional_string("cluster_name"),
        "seeds": None if seeds is None else list(map(_without_port, split_commas(seeds))),
        "listen_address": optional_string("listen_address"),
        "rpc_address": optional_string("rpc_address"),
        "native_transport_port": maybe_integer(settings.get("native_transport_port", "")),
        "storage_port": maybe_integer(settings.get("storage_port", "")),
        "start_native_transport": _BOOLEANS.get(settings.get("start_native_transport", "").lower()),
        "max_heap_bytes": None,
    }


def _parse_scalar(text: str) -> str:
    """Strip the quotes and any comment from a YAML scalar: ``'Test Cluster'  # the default`` becomes ``Test Cluster``."""
    text = text.strip()
    if text.startswith('"'):
        return text[1:].partition('"')[0]
    if quoted := _SINGLE_QUOTED.match(text):
        return quoted[1].replace("''", "'")
    return re.split(r"(?:^|\s)#", text)[0].strip()


def _without_port(seed: str) -> str:
    """Strip the port from a seed's address; Cassandra 4.0 and newer accept seeds such as ``10.0.0.1:7000``."""
    host, colon, port = seed.rpartition(":")
    is_bare_ipv6 = ":" in host and not host.startswith("[")
    if not colon or not port.isdigit() or is_bare_ipv6:
        return seed
    return host.strip("[]")
