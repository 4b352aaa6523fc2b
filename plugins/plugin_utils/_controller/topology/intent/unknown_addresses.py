# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Tell what verification can say about VMs whose address is unknown, and which get an unused address of their subnet instead."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Sequence

from ...grouping import group_by
from ...network.ip import is_ipv4, is_within, overlap
from ...texts import count
from ..explain import names
from ..model import Route, Rule, Topology
from ..model.vm_addresses import may_be_vm_without_neutron
from ..running_vms import RunningVms
from ..simulation import SimulatedPath
from .violations import Violation, not_computed, not_simulated

_MAKE_KNOWN = "Let these VMs send a packet through their router, or give them DHCP entries, and run again."


def with_unknown_address(topology: Topology, vms: RunningVms) -> list[str]:
    """Return the UUIDs of the ports whose running VM is known neither to Neutron nor to any table."""
    return [port for port in vms.unaddressed if may_be_vm_without_neutron(topology, topology.port(port))]


def has_stand_in(topology: Topology, port_id: str | None) -> bool:
    """Return whether the VM on a port is simulated with an address that is not its own."""
    return topology.uses_stand_ins and any(entry.is_stand_in for entry in topology.addresses_by_port.get(port_id or "", ()))


def without_stand_in(topology: Topology, port_id: str, text: str) -> str:
    """Replace the made-up address of a VM in a message, so that nobody goes looking for it."""
    [stand_in] = topology.addresses_by_port[port_id]
    return re.sub(rf"(?<![\d.]){re.escape(stand_in.address)}(?![\d/])", "a VM's address", text)


def may_depend_on_address(topology: Topology, port_id: str, outcomes: Sequence[SimulatedPath]) -> bool:
    """Return whether a rule or route on a simulated path can tell the VM's real addresses from those that stand in for them."""

    def singles_out(route: Route) -> bool:
        tests_destination = bool(route.gateway) and _splits_subnet(topology, port_id, route.destination)
        return tests_destination or _splits_subnet(topology, port_id, route.source)

    routers = filter(None, map(topology.routers.get, {step.device for outcome in outcomes for step in outcome.steps}))
    routes = (route for router in routers for route in router.routes.known)
    rules = (rule for outcome in outcomes for rule in _rules_along(topology, outcome))
    return any(_tests_address(topology, port_id, rule) for rule in rules) or any(map(singles_out, routes))


def guards_against_spoofing(topology: Topology, port_id: str) -> bool:
    """Return whether the filter for the packets from a VM can tell its real addresses from those that stand in for them."""
    return any(_tests_address(topology, port_id, rule) for rule in topology.rules_reached([topology.port(port_id).in_filter]))


def _rules_along(topology: Topology, outcome: SimulatedPath) -> Iterator[Rule]:
    """Yield the rules in the chains that a packet passed, except those for another EtherType."""
    ether_type = outcome.terminations[0].packet.ether_type
    rules = (rule for chain in outcome.chains for rule in topology.rules_of(chain).known)
    return (rule for rule in rules if rule.condition.inverted or rule.condition.ether_type in (None, ether_type))


def _tests_address(topology: Topology, port_id: str, rule: Rule) -> bool:
    condition = rule.condition
    tests_identity = condition.source_mac or condition.destination_mac or condition.source_group or condition.destination_group
    return bool(tests_identity) or any(_splits_subnet(topology, port_id, prefix) for prefix in (condition.source, condition.destination))


def _splits_subnet(topology: Topology, port_id: str, prefix: str | None) -> bool:
    """Return whether a prefix covers some, but not all, of a subnet that the VM on this port may be in."""
    bridge = topology.bridges.resolve(topology.port(port_id).device_id)
    subnets = (str(port.network) for port in bridge.router_ports.known if is_ipv4(port.network))
    return is_ipv4(prefix) and any(overlap(str(prefix), subnet) and not is_within(subnet, [str(prefix)]) for subnet in subnets)


def unverified_vms(topology: Topology, vms: RunningVms, doubtful: Collection[str]) -> Iterator[Violation]:
    """Yield a note that counts the VMs whose paths were not verified, and a gap for each router of which no VM was verified.

    Args:
        doubtful: The UUIDs of the ports whose connections failed, perhaps only because of the addresses that stood in for theirs.
    """
    unverified = {*doubtful, *with_unknown_address(topology, vms)}
    if not unverified:
        return
    behind_routers = [
        (router_port.device_id, port)
        for port in sorted(unverified.union(vm.port_id for vm in vms.running))
        for router_port in topology.bridges.resolve(topology.ports[port].device_id).router_ports.known
    ]
    if routed := sorted(unverified.intersection(port for _router, port in behind_routers)):
        yield not_simulated(f"the addresses of {count(len(routed), 'VM')} are unknown", routed)
    for router, pairs in group_by(behind_routers, lambda pair: pair[0]).items():
        if unverified.issuperset(port for _router, port in pairs):
            why = f"no path through {names.device(topology, router)} could be verified, because the addresses of its VMs are unknown"
            yield not_computed(why, _MAKE_KNOWN)
