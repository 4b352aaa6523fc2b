# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Advice on repairing the virtual topology, with the commands of midonet-cli and openstack."""

from __future__ import annotations

from collections.abc import Iterable

from ...texts.shell import Command, advice
from ..model import Route, Rule

_ROUTE_WEIGHT = 100  # as for the routes that MidoNet makes for Neutron; midonet-cli's default of 0 would outrank them


def rules_query(chain: object) -> tuple[str, ...]:
    """Return the midonet-cli arguments that list the rules of the chain with this UUID."""
    return ("chain", str(chain), "list", "rule")


def add_route(router: str, destination: str, port: str, next_hop: str | None = None) -> str:
    """Return advice on adding a route with midonet-cli, which leaves the router's other traffic undisturbed.

    `router` and `port` are UUIDs, and `destination` is a prefix. `next_hop` is None for a directly connected network.
    """
    command = midonet_cli(route_addition(router, destination, port, next_hop))
    return advice(t"Add the route: `{command}` on an API host.")


def add_extra_route(router: str, destination: str, next_hop: str | None, *, is_in_neutron: bool) -> str:
    """Return advice on adding a route through Neutron, which translates one that it already has only if that is made again."""
    option = Command.of("--route", f"destination={destination},gateway={next_hop}", router)
    if is_in_neutron:
        return advice(t"Delete it in Neutron, and add it again: `openstack router unset {option} && openstack router set {option}`.")
    return advice(t"Add the route: `openstack router set {option}`.")


def route_addition(router: str, destination: str, port: str, next_hop: str | None = None, source: str = "0.0.0.0/0") -> tuple[object, ...]:
    """Return the midonet-cli arguments that add a route.

    Args:
        router: The router's UUID.
        destination: A prefix in CIDR notation, as is `source`.
        port: The UUID of the outgoing port.
        next_hop: The gateway's address, or None for a directly connected network.
    """
    via = ("gw", next_hop) if next_hop else ()
    route = ("type", "normal", "src", source, "dst", destination, *via, "port", port, "weight", _ROUTE_WEIGHT)
    return ("router", router, "add", "route", *route)


def delete_route(route: Route) -> str:
    """Return advice on deleting an unwanted route with midonet-cli."""
    return advice(t"If it is not wanted, delete it: `midonet-cli -e router {route.router_id} delete route {route.id}` on an API host.")


def delete_rule(rule: Rule, purpose: str) -> str:
    """Return advice on deleting a rule with midonet-cli. It opens with `purpose`, a sentence without its full stop."""
    return advice(t"{purpose:remedy}: `midonet-cli -e chain {rule.chain_id} delete rule {rule.id}` on an API host.")


def associate_again(floating_ip: str, port: str | None, fixed_address: str | None) -> str:
    """Return advice on detaching a floating IP from its port and attaching it again.

    Neutron needs `fixed_address` if the port has several addresses.
    """
    address_option = ("--fixed-ip-address", fixed_address) if fixed_address else ()
    target = Command.of("--port", port, *address_option, floating_ip)
    return advice(
        t"Associate it again, which interrupts its traffic: "
        t"`openstack floating ip unset --port {floating_ip} && openstack floating ip set {target}`."
    )


def midonet_cli(*commands: Iterable[object]) -> Command:
    """Return one shell line that runs midonet-cli once for each list of arguments."""
    return Command("; ".join(Command.of("midonet-cli", "-e", *words) for words in commands))
