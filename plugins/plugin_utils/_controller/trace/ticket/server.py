# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The stage "server": what Nova says about it."""

from __future__ import annotations

from ...fleet.agent.transits import PLUG_LIMIT_S, activity_of
from ...inventory.servers import ServerState
from ...model import duration
from ...texts import t
from ...topology.explain.remedies import remedy
from ...topology.model import Topology
from ..endpoints.resolve import ResolvedEndpoint
from .stage import Stage, Status

# The statuses in which its tenant has put a server to rest, each with the command that ends it.
_AT_REST = {
    "SHUTOFF": "start",
    "PAUSED": "unpause",
    "SUSPENDED": "resume",
    "SHELVED": "unshelve",
    "SHELVED_OFFLOADED": "unshelve",
    "SOFT_DELETED": "restore",
}


def server_stage(topology: Topology, vm: ResolvedEndpoint) -> Stage | None:
    """None if Nova was not asked."""
    state = topology.directory.states.get(vm["server"] or "")
    if state is None:
        return None
    text = t("stage_text.nova", status=state.status, detail=state.task or state.fault)
    if activity_of(state.task) or state.status == "BUILD":
        return _on_its_way(state, text)
    if state.status == "ERROR":
        return Stage("server", Status.BROKEN, text, "operator", t("stage_fix.error", server=vm["server"]))
    if state.status in _AT_REST:
        command = remedy("`openstack server {} {}`", _AT_REST[state.status], vm["server"])
        return Stage("server", Status.BROKEN, text, "tenant", t("stage_fix.at_rest", command=command))
    return Stage("server", Status.WORKS, text)


def _on_its_way(state: ServerState, text: str) -> Stage:
    seconds = state.unchanged_s or 0
    if seconds <= PLUG_LIMIT_S:
        return Stage("server", Status.IN_FLUX, text, fix=t("look.again"))
    return Stage("server", Status.BROKEN, t("stage_text.stuck", state=text, time=duration(seconds)), "operator", t("stage_fix.stuck"))
