# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A file of expectations for a generated cloud, of the kinds that the manual shows."""

from __future__ import annotations

import json
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from simulator import tenants

from changing_cloud.cloud import Cloud

_PROJECTS = 10  # each gets five expectations


def write_expectations(cloud: Cloud, path: Path) -> Path:
    """Write fifty expectations, and return the path. Some are broken, and ten have every VM of the cloud as a source."""
    port_by_project = {port["tenant_id"]: port for port in tenants.vm_ports(cloud.fleet)}
    entries = [entry for port in list(port_by_project.values())[:_PROJECTS] for entry in _of_project(port)]
    path.write_text(json.dumps({"expectations": [{"name": f"number {number}", **entry} for number, entry in enumerate(entries, 1)]}))
    return path


def _of_project(port: dict[str, Any]) -> Iterator[dict[str, Any]]:
    project, network, vm = f"project:{port['tenant_id']}", f"network:{port['network_id']}", port["device_id"]
    yield {"from": project, "to": "internet", "service": ["tcp/443", "udp/53"], "expect": "reaches"}
    yield {"from": network, "to": vm, "service": "icmp", "expect": "reaches"}
    yield {"from": "internet", "to": vm, "service": "tcp/80", "expect": "reaches"}
    yield {"from": "internet", "to": project, "except_service": ["icmp", "tcp/22", "tcp/80", "tcp/443"], "expect": "blocked"}
    yield {"from": "all", "except_from": project, "to": vm, "service": "tcp/5432", "expect": "blocked"}
