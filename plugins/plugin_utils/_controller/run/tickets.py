# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Gather from a record what is known about the ports of one server."""

from __future__ import annotations

from collections.abc import Sequence

from ..fleet.agent.guests import Guests
from ..record.record import Record
from ..trace.endpoints.resolve import ResolvedEndpoint
from ..trace.observe.tool_results import read_tool_results
from ..trace.ticket.verdict import PortEvidence
from .facts import LoadedFacts
from .host_facts import facts_of


def port_evidence(record: Record, ports: Sequence[tuple[ResolvedEndpoint, str | None]]) -> list[PortEvidence]:
    """ports: each with the inventory name of its host, if that is known."""
    fleet = LoadedFacts(record).indexed()
    guests = Guests(fleet)
    bindings = {binding.port: binding for binding in fleet.bindings if binding.host in fleet.by_name}
    gateways = record.hosts_in("gateway")
    evidence = []
    for vm, host in ports:
        if host is None or host not in fleet.by_name or fleet.by_name[host].links is None:
            evidence.append(PortEvidence(vm, host, gateways, None, None, ()))
            continue
        state = guests.of(bindings[vm["port"]]) if vm["port"] in bindings else None
        results = read_tool_results(record.outputs(host), [vm], {})
        probes = [probe for probe in results.guest_probes if probe.tap == vm["interface"]]
        evidence.append(PortEvidence(vm, host, gateways, facts_of(record, host), state, probes))
    return evidence
