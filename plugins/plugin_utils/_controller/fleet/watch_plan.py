# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What each host samples during a watch."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any

from ....module_utils._host.collector.command import is_word
from .hosts import Host

_NONE = "none"  # the collector leaves out a command whose parameter is empty


def parameters(hosts: Iterable[Host], fleet_facts: Mapping[str, Any]) -> dict[str, dict[str, list[str]]]:
    """By host, the parameters of underlay.watch apart from its duration: the peers and servers of round 2, and the links in use."""
    links: dict[str, list[str]] = {}
    for link in (*(fleet_facts["used_links"] or ()), *(fleet_facts["cards"] or ())):
        links.setdefault(link.host, []).append(link.name or "")
    return {host.name: _of_host(host, fleet_facts["round_two"].get(host.name, {}), links.get(host.name, [])) for host in hosts}


def _of_host(host: Host, round_two: Mapping[str, Any], links: list[str]) -> dict[str, list[str]]:
    peers = round_two.get("tunnel_peers", ())
    zookeeper_servers = round_two.get("zookeeper_servers", ())
    words = {
        "watch_groups": host.groups,
        "watch_address": [round_two.get("tunnel_address", "")],
        "watch_peers": peers,
        "watch_servers": [address for address in round_two.get("server_addresses", ()) if address not in peers],
        "watch_links": links,
        "watch_zookeeper_ports": [server.rpartition(":")[2] for server in zookeeper_servers],
    }
    return {name: sorted(set(filter(is_word, values))) or [_NONE] for name, values in words.items()}
