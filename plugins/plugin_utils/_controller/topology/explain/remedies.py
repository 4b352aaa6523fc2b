# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Build repair advice with commands that are safe to paste into a shell.

Values come from tenants and from other people's records. They are quoted so that none can start a command or span several arguments.
"""

from __future__ import annotations

import shlex
from collections.abc import Iterable

from ..model import Route, Rule

_ROUTE_WEIGHT = 100  # as for the routes that MidoNet makes for Neutron; midonet-cli's default of 0 would outrank them


class Command(str):
    """A command line, or part of one, that is already shell-quoted and must not be quoted again."""

    @classmethod
    def of(cls, *words: object) -> Command:
        """Shell-quote each word, and join the words with spaces."""
        return cls(" ".join(map(_quoted, words)))


def rules_query(chain: object) -> tuple[str, ...]:
    """Return the midonet-cli arguments that list the rules of the chain with this UUID."""
    return ("chain", str(chain), "list", "rule")


def remedy(template: str, *values: object) -> str:
    """Fill each {} of the template with a shell-quoted value. The template is whole sentences, with commands in backticks."""
    return template.format(*map(_quoted, values))


def add_route(router: str, destination: str, port: str, next_hop: str | None = None) -> str:
    """Return advice on adding a route with midonet-cli, which leaves the router's other traffic undisturbed.

    `router` and `port` are UUIDs, and `destination` is a prefix. `next_hop` is None for a directly connected network.
    """
    return remedy("Add the route: `{}` on an API host.", midonet_cli(route_addition(router, destination, port, next_hop)))


def add_extra_route(router: str, destination: str, next_hop: str | None, *, is_in_neutron: bool) -> str:
    """Return advice on adding a route through Neutron, which translates one that it already has only if that is made again."""
    option = Command.of("--route", f"destination={destination},gateway={next_hop}", router)
    if is_in_neutron:
        return remedy("Delete it in Neutron, and add it again: `openstack router unset {} && openstack router set {}`.", option, option)
    return remedy("Add the route: `openstack router set {}`.", option)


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
    return remedy("If it is not wanted, delete it: `midonet-cli -e router {} delete route {}` on an API host.", route.router_id, route.id)


def delete_rule(rule: Rule, purpose: str) -> str:
    """Return advice on deleting a rule with midonet-cli. It opens with `purpose`, a sentence without its full stop."""
    return purpose + remedy(": `{}` on an API host.", midonet_cli(("chain", rule.chain_id, "delete", "rule", rule.id)))


def associate_again(floating_ip: str, port: str | None, fixed_address: str | None) -> str:
    """Return advice on detaching a floating IP from its port and attaching it again.

    Neutron needs `fixed_address` if the port has several addresses.
    """
    address_option = ("--fixed-ip-address", fixed_address) if fixed_address else ()
    target = Command.of("--port", port, *address_option, floating_ip)
    return remedy(
        "Associate it again, which interrupts its traffic: `openstack floating ip unset --port {} && openstack floating ip set {}`.",
        floating_ip,
        target,
    )


def midonet_cli(*commands: Iterable[object]) -> Command:
    """Return one shell line that runs midonet-cli once for each list of arguments."""
    return Command("; ".join(Command.of("midonet-cli", "-e", *words) for words in commands))


def _quoted(value: object) -> str:
    """Shell-quote a value unless it is already a Command. Backticks are replaced, because they delimit commands in the advice."""
    if isinstance(value, Command):
        return value
    return shlex.quote(str(value).replace("`", "'"))
