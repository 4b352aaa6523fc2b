# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Recognise the router ports that MidoNet binds for its own services, which look like uplinks."""

from __future__ import annotations

from typing import Literal

_MONITOR_SUFFIX = "_hm_dp"  # follows the start of the pool's UUID in the interface of a version 1 health monitor


def service_role(port_id: str, interface: str | None, container_id: str | None) -> Literal["container", "monitor"] | None:
    """Return "container" or "monitor" for a router port that one of MidoNet's own services uses, and None for any other."""
    if container_id or str(interface).endswith(f"-{port_id[:8]}"):  # the cluster names a container's interface after its port
        return "container"
    return "monitor" if str(interface).endswith(_MONITOR_SUFFIX) else None
