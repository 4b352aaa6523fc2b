# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Addresses and names as hosts and configuration files give them, and which of them identify a host."""

from __future__ import annotations

import ipaddress
from functools import lru_cache

from . import ip

# Links that come with software and carry the same address on every host.
LOCAL_LINKS = ("lo", "virbr", "docker", "lxcbr", "lxdbr", "br-int", "metadata", "veth", "cni", "flannel", "podman")
# Every gateway's agent reaches the terminal of its Nth BGP daemon at 172.23.0.(2+4N), from 172.23.0.(1+4N): MidoNet's
# RoutingHandler, with links named mbgpN… up to 5.0 and bgp-XXXXXXX… from 5.2.
TERMINAL_LINKS = ("mbgp", "bgp-")
TERMINALS = ipaddress.ip_network("172.23.0.0/16")
_ORDINARY_FIRST_BYTES = frozenset(range(1, 224)) - {127, 169}  # of IPv4 addresses that have no special meaning


def is_address(text: str) -> bool:
    """Whether text is an IP address, and not a name."""
    return ip.ipv4(text) is not None or ip.address(text) is not None


def is_ipv4(text: str) -> bool:
    """Whether text is an IPv4 address."""
    return ip.ipv4(text) is not None


@lru_cache(maxsize=256)
def is_local(address: str) -> bool:
    """Whether an address means the host that uses it: loopback, or every address."""
    parsed = ip.address(address)
    return parsed is not None and (parsed.is_loopback or parsed.is_unspecified)


@lru_cache(maxsize=4096)
def is_everywhere(address: str, link: str) -> bool:
    """Whether any host may have this address: loopback, link-local, libvirt and container bridges, or MidoNet's BGP vty links."""
    if link.startswith(LOCAL_LINKS):
        return True
    on_terminal_link = link.startswith(TERMINAL_LINKS)
    number = ip.ipv4(address)
    # Most addresses are decided here, without the slower ipaddress module.
    if number and number.to_bytes(4, "big")[0] in _ORDINARY_FIRST_BYTES and not on_terminal_link:
        return False
    parsed = ip.address(address)
    if parsed is None:
        return True
    if on_terminal_link and parsed in TERMINALS:
        return True
    return parsed.is_loopback or parsed.is_link_local or parsed.is_multicast or parsed.is_unspecified


@lru_cache(maxsize=256)
def host_of(server: str) -> str:
    """The host part of "10.0.0.1:2181", "zk1:2181" or "[fd00::1]:2181"."""
    if server.startswith("["):
        return server[1:].split("]", 1)[0]
    return server.rsplit(":", 1)[0] if server.count(":") == 1 else server


def short_name(name: str) -> str:
    """A host name without its domain."""
    return name.split(".", 1)[0]
