# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A fake state for the lab's stand-in of NSDB."""

from __future__ import annotations

from typing import Any

HOST_WITH_INACTIVE_PORTS = "elsewhere"


class RunningAgents:
    """The state that nsdb_objects.of reads. Every agent is alive, and all but one have activated their ports."""

    def alive(self, host_id: str) -> bool:
        return True

    def active(self, host_id: str, port: str) -> bool:
        return host_id != HOST_WITH_INACTIVE_PORTS

    def interfaces(self, host_id: str) -> list[Any]:
        return [{"hostId": host_id, "name": "eth1", "addresses": ["172.16.1.41"], "status": 3}]

    def mac_table(self, bridge: str) -> list[str]:
        return []

    def bgp_status(self, host_id: str, port: str) -> str:
        return "BGP neighbor is 203.0.113.2"

    def learned(self, host_id: str, port: str) -> list[list[str]]:
        return [["0.0.0.0/0", "203.0.113.2"]]
