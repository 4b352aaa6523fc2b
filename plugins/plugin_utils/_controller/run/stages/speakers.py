# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Look at the BGP daemon of Neutron's speaker on a compute host, which only the topology reveals (docs/reference/topology.md#services)."""

from __future__ import annotations

from collections.abc import Collection, Iterator

from ...analysis.check_config import roles_of
from ...record.commands import select
from .. import loaders
from ..jobs import AddToRound1, Step
from ..state import RunState
from .collect import responsive_hosts, round_1_jobs
from .records import hosts_left_out


def collect_bgp(run: RunState, among: Collection[str] = ()) -> Iterator[Step]:
    """Run the BGP commands of round 1 on each host that has a speaker's container and is no gateway.

    Args:
        among: The hosts that have repeated round 1, if only some have.
    """
    if "bgp" not in roles_of(run.record) or not run.analysis.facts.topology.speaker_ports:
        return
    if run.record.run.is_sample:  # only their own output tells which hosts these are
        others = [host for host in run.invocation.hosts if host not in run.hosts]
        run.record.update_manifest({"hosts": run.invocation.hosts, **hosts_left_out(run.invocation, run.invocation.hosts)})
        run.hosts += others
        yield Step("Collect from the other compute hosts", round_1_jobs(run, others, addresses={}))
    fleet = run.analysis.facts.build_fleet_index()
    with_speaker = {fleet.name_by_host_id(port.host_id or "") for port in fleet.topology.speaker_ports.values()}
    hosts = with_speaker.intersection(responsive_hosts(run), among or run.hosts).difference(run.record.hosts_in("gateway"))
    commands = [command.id for command in select(loaders.commands(), ["gateway"]) if command.id.startswith("bgp.")]
    if hosts:
        yield Step("Look at the BGP speakers", {host: AddToRound1(commands) for host in sorted(hosts)})
