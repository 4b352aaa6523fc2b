# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Divide the fleet between the job split and the slices."""

from __future__ import annotations

import secrets

from ...run.errors import UserError
from ...run.stages.handover import slice_of
from ...run.state import RunState, SliceJob


def take_servers(run: RunState) -> None:
    """Restrict the run to the servers, and plan the other hosts for the slices. Raises UserError if there is no server."""
    hosts = run.invocation.hosts
    agent_hosts = slice_of(hosts, number=1, count=1)  # all hosts except the servers
    servers = {name: entry for name, entry in hosts.items() if name not in agent_hosts}
    if not servers:
        raise UserError("split found no ZooKeeper, Cassandra or API host: run it on the whole inventory, with job slicing 1")
    run.slice_job = SliceJob(servers, {"id": secrets.token_hex(8), "hosts": list(agent_hosts)})
