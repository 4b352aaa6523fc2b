# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Build the topology model from one host's collected output. Start with build(), a fact builder like those of _host/facts.

Modules:
    nsdb_nodes: Parses a ZooKeeper snapshot.
    nsdb: Reads it. nsdb_v5 and nsdb_legacy handle the two layouts, and nodes has their base class.
    undo_log: Reconstructs the writes that led to a snapshot.
    api: Reads the responses of MidoNet's REST API.
    neutron: Reads Neutron's own lists, and MidoNet's copy of them.
    decoding, rules: Validate and decode single objects and rules from any source.
"""

from __future__ import annotations

from .....module_utils._host.api import rest
from .....module_utils._host.evidence import Evidence, Gap, Missing, subsystem
from .....module_utils._host.services.daemons import no_response_reason
from ..model import Topology
from ..model.port_roles import assign_roles
from ..model.releases import SINCE_5, UP_TO_2015
from . import api, neutron, nsdb

SUBSYSTEM = "topology"


@subsystem(SUBSYSTEM, [nsdb.COMMAND, *rest.COMMANDS, neutron.COMMAND, neutron.COPY_COMMAND], groups=["api"])
def build(evidence: Evidence) -> Topology:
    """Build the topology from a host's ZooKeeper snapshot, or else from its API responses.

    Raises:
        Missing: The host has usable output from neither source.
    """
    topology = _from_nsdb(evidence) if _prefers_nsdb(evidence) else _from_api(evidence)
    topology.assign_owners()
    assign_roles(topology)
    return topology


def _prefers_nsdb(evidence: Evidence) -> bool:
    """Return whether to build the topology from the host's NSDB output rather than from its API responses.

    Complete NSDB output always wins. Incomplete output wins unless the API returned the rules. Empty output is chosen only if the APIs
    returned nothing either, so that NSDB's failure is reported.
    """
    if not evidence.was_collected(nsdb.COMMAND):
        return False
    if not _has_output(evidence, nsdb.COMMAND):
        return not any(_has_output(evidence, command_id) for command_id in (neutron.COMMAND, *rest.COMMANDS))
    is_whole = not evidence.failed(nsdb.COMMAND) and not evidence.ended_early(nsdb.COMMAND)
    return is_whole or not _has_output(evidence, rest.RULES)


def _has_output(evidence: Evidence, command_id: str) -> bool:
    """Return whether a command printed more than whitespace, without recording any missing data in `evidence`."""
    text = evidence.untracked_copy().stdout(command_id)
    return bool(text) and not text.isspace()


def _note_failure(evidence: Evidence, command_id: str) -> None:
    """Record why a command failed, if it ran and did fail. Reading its output adds the reason to the evidence's gaps (missing data)."""
    if evidence.was_collected(command_id):
        evidence.text_optional(command_id)


def _from_nsdb(evidence: Evidence) -> Topology:
    """Build the topology from the host's ZooKeeper snapshot, and add Neutron's lists and, if the snapshot lacks them, the API's VTEPs.

    Raises:
        Missing: The host has no usable snapshot.
    """
    topology = nsdb.read(evidence)
    if topology is None:
        # Either source would do, so the reason names what is wrong with both.
        _note_failure(evidence, rest.LISTS)
        raise Missing.because_of(evidence.gaps)
    if not topology.vteps.was_read and any(zone.type == "vtep" for zone in topology.zones.values()):
        api.ApiSource(evidence.untracked_copy(), topology).read_vteps()
    neutron.add_responses(evidence, topology)
    return topology


def _from_api(evidence: Evidence) -> Topology:
    """Build the topology from the host's MidoNet API and Neutron responses, or raise Missing if none is usable."""
    topology = Topology(agents=UP_TO_2015 if evidence.generation == "legacy" else SINCE_5)
    source = api.ApiSource(evidence, topology)
    source.read_all()
    neutron.add_responses(evidence, topology)
    if not (source.has_read_any or topology.neutron.was_read or topology.neutron_api_objects.ports):
        raise Missing.because_of(_why_nothing_was_read(evidence))
    topology.origin.source = "api"
    topology.neutron_copy_failed = neutron.has_copy_failed(evidence, topology.neutron)
    return topology


def _why_nothing_was_read(evidence: Evidence) -> list[Gap]:
    """Explain why neither NSDB nor the API returned a topology. NSDB's reason comes first, because the API depends on NSDB."""
    nsdb_evidence = evidence.untracked_copy()
    _note_failure(nsdb_evidence, nsdb.COMMAND)
    # The collector sends an unauthenticated request first. If that hangs, it does not request the lists.
    api_hangs = evidence.output(rest.LISTS) is None and no_response_reason(evidence, "api.http") is not None
    api_reason = "the API does not respond" if api_hangs else "its topology was not collected"
    api_gaps = [] if api_hangs else evidence.gaps
    return nsdb_evidence.gaps + (api_gaps or [Gap(kind="incomplete", command_id="", text=api_reason)])
