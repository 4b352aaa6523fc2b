# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""From one host's evidence to the model. This package is a builder in the sense of module_utils/_host/facts.

nsdb      ZooKeeper's nodes, with nsdb_v5 and nsdb_legacy for the two layouts, and nodes for what they share
undo_log  the writes that led to those nodes
api       the responses of MidoNet's REST API
neutron   Neutron's own lists, and MidoNet's copy of them
decoding  one object of any source, validated; rules: what is special about a rule
"""

from __future__ import annotations

from .....module_utils._host.api import rest
from .....module_utils._host.evidence import Evidence, Missing, subsystem
from .....module_utils._host.services.daemons import no_response_reason
from ..model import Topology
from . import api, neutron, nsdb

SUBSYSTEM = "topology"


@subsystem(SUBSYSTEM, [nsdb.COMMAND, *rest.COMMANDS, neutron.COMMAND, neutron.COPY_COMMAND], groups=["api"])
def build(evidence: Evidence) -> Topology:
    """The topology from ZooKeeper, or else from the API. Raises Missing if the host has read neither."""
    topology = _from_nsdb(evidence) if _prefers_nsdb(evidence) else _from_api(evidence)
    topology.assign_owners()
    return topology


def _prefers_nsdb(evidence: Evidence) -> bool:
    """Whether to use NSDB's output. The API wins over an empty one if it answered at all, and over a partial one if it gave the rules."""
    if not evidence.was_collected(nsdb.COMMAND):
        return False
    if not _has_output(evidence, nsdb.COMMAND):
        return not any(_has_output(evidence, command_id) for command_id in (neutron.COMMAND, *rest.COMMANDS))
    is_whole = not evidence.failed(nsdb.COMMAND) and not evidence.ended_early(nsdb.COMMAND)
    return is_whole or not _has_output(evidence, rest.RULES)


def _has_output(evidence: Evidence, command_id: str) -> bool:
    text = evidence.without_gaps().stdout(command_id)
    return bool(text) and not text.isspace()


def _note_failure(evidence: Evidence, command_id: str) -> None:
    """If the command was run and failed, add the reason to the evidence's gaps."""
    if evidence.was_collected(command_id):
        evidence.text_optional(command_id)


def _from_nsdb(evidence: Evidence) -> Topology:
    topology = nsdb.read(evidence)
    if topology is None:
        # Either source would do, so the reason names what is wrong with both.
        _note_failure(evidence, rest.LISTS)
        raise Missing(evidence.describe_gaps())
    if any(zone.type == "vtep" for zone in topology.zones.values()):
        api.ApiSource(evidence.without_gaps(), topology).read_vteps()
    neutron.add_responses(evidence, topology)
    return topology


def _from_api(evidence: Evidence) -> Topology:
    topology = Topology()
    source = api.ApiSource(evidence, topology)
    source.read_all()
    neutron.add_responses(evidence, topology)
    if not (source.has_read_any or topology.neutron.was_read or topology.neutrons_own.ports):
        raise Missing(_why_nothing_was_read(evidence))
    topology.origin.source = "api"
    topology.neutron_copy_failed = neutron.has_copy_failed(evidence, topology.neutron)
    return topology


def _why_nothing_was_read(evidence: Evidence) -> str:
    """Why NSDB and the API both gave nothing. NSDB's reason comes first, because the API fails when its database does."""
    of_nsdb = evidence.without_gaps()
    _note_failure(of_nsdb, nsdb.COMMAND)
    # The anonymous request comes first. If it hangs, no others are sent.
    api_hangs = evidence.output(rest.LISTS) is None and no_response_reason(evidence, "api.http") is not None
    of_api = "the API does not respond" if api_hangs else evidence.describe_gaps() or "the API returned nothing"
    return "; ".join(filter(None, (of_nsdb.describe_gaps(), of_api)))
