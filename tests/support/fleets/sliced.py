# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A generated fleet, collected in slices: the collection plans each slice's pings, and the simulator answers them."""

from __future__ import annotations

from collections.abc import Iterable
from pathlib import Path
from typing import Any

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.model import SERVERS
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.merge import merge
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.stages.handover import slice_of
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.stages.planning import plan_probes
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis
from simulator.simulate import FleetState
from simulator.write import pings

_TUNNEL_PINGS = ("underlay.ping", "underlay.ping_full_size")
_IP_AND_ICMP_HEADER_BYTES = 28
# Strategies for assigning hosts to slices: (the manifest's hosts, slice index, number of slices) → host names.
WAYS = {
    "ours": lambda hosts, index, count: list(slice_of(hosts, index + 1, count)),
    "awx": lambda hosts, index, count: sorted(hosts)[index::count],
    "blocks": lambda hosts, index, count: sorted(hosts)[index * len(hosts) // count : (index + 1) * len(hosts) // count],
}


def merged(fleet_state: FleetState, whole: Record, way: str, count: int, with_plan: bool = True) -> tuple[dict[str, Any], list[str]]:
    """Collect the fleet in slices and merge them, and return the diagnosis and the notes from the merge."""
    directory, hosts = whole.path.with_name(f"{way}-{count}"), whole.run.hosts
    server_names = [name for name in hosts if SERVERS.intersection(hosts[name].groups)]
    slices = {"plan": _round_one(whole, server_names, directory / "plan")}
    for index in range(count):
        names = [name for name in WAYS[way](hosts, index, count) if name not in server_names]
        slices[str(index)] = _round_one(whole, names, directory / str(index))
    for record in slices.values():
        params = plan_probes(Analysis(record), Analysis(slices["plan"]) if with_plan else None).params
        for name in record.hosts():
            host_params, outputs = params.get(name, {}), whole.outputs(name).values()
            second = [output for output in outputs if output.round == 2 and output.command_id not in _TUNNEL_PINGS]
            if second and "tunnel_payload" in host_params:
                size = int(host_params["tunnel_payload"]) + _IP_AND_ICMP_HEADER_BYTES
                second += pings(fleet_state, name, host_params["tunnel_address"], host_params["tunnel_peers"], size)
            if second:
                record.write_host_output(name, hosts[name].groups, 2, "complete", "", second)
    record, notes = merge(slices, directory / "merged")
    return Analysis(record).diagnosis, notes


def _round_one(whole: Record, names: Iterable[str], path: Path) -> Record:
    """Write a record with the first round of only these hosts."""
    record = Record.create(path, {**whole.manifest, "kind": "gather", "hosts": {name: whole.manifest["hosts"][name] for name in names}})
    for host in map(whole.host, record.hosts()):
        first = [output for output in whole.outputs(host.name).values() if output.round == 1]
        record.write_host_output(host.name, host.groups, 1, host.state, host.reason, first, host.clock)
    return record


def gist(diagnosis: dict[str, Any]) -> tuple[str, list[tuple[str, str]]]:
    """Reduce a diagnosis to its outcome and the check and location of each cause.

    The host pairs that revealed a cause are left out, because they depend on the sample.
    """
    causes = [(cause["findings"][0]["check"], cause["group"] or cause["findings"][0]["subject"]["text"]) for cause in diagnosis["causes"]]
    return diagnosis["verdict"]["outcome"], sorted(causes)
