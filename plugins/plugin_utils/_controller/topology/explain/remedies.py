# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Advice with commands to paste. Values come from tenants and foreign records: none may start a command, or be more than one word of it."""

from __future__ import annotations

import shlex
from collections.abc import Iterable

from ..model import Route, Rule

_ROUTE_WEIGHT = 100  # as for the routes that MidoNet makes for Neutron; midonet-cli's default of 0 would outrank them


class Command(str):
    """Words that are already quoted for a shell."""

    @classmethod
    def of(cls, *words: object) -> Command:
        return cls(" ".join(map(_quoted, words)))


def rules_query(chain: object) -> tuple[str, ...]:
    """The words with which midonet-cli lists a chain's rules."""
    return ("chain", str(chain), "list", "rule")


def remedy(template: str, *values: object) -> str:
    """Fill each {} of the template with a shell-quoted value. The template is whole sentences, with commands in backticks."""
    return template.format(*map(_quoted, values))


def add_route(router: str, destination: str, port: str, next_hop: str | None = None) -> str:
    """Restores a route without touching the router's other traffic."""
    return remedy("Add the route: `{}` on an API host.", midonet_cli(route_addition(router, destination, port, next_hop)))


def route_addition(router: str, destination: str, port: str, next_hop: str | None = None, source: str = "0.0.0.0/0") -> tuple[object, ...]:
    """The words with which midonet-cli adds a route."""
    via = ("gw", next_hop) if next_hop else ()
    route = ("type", "normal", "src", source, "dst", destination, *via, "port", port, "weight", _ROUTE_WEIGHT)
    return ("router", router, "add", "route", *route)


def delete_route(route: Route) -> str:
    return remedy("If it is not wanted, delete it: `midonet-cli -e router {} delete route {}` on an API host.", route.router_id, route.id)


def delete_rule(rule: Rule, purpose: str) -> str:
    """The fix that deletes a rule with midonet-cli. purpose: its opening sentence, without the full stop."""
    return purpose + remedy(": `{}` on an API host.", midonet_cli(("chain", rule.chain_id, "delete", "rule", rule.id)))


def associate_again(floating_ip: str, port: str | None, fixed_address: str | None) -> str:
    """The fix that detaches and reattaches a floating IP. Neutron needs the fixed address if the port has several."""
    target = Command.of("--port", port, *(("--fixed-ip-address", fixed_address) if fixed_address else ()), floating_ip)
    return remedy(
        "Associate it again, which interrupts its traffic: `openstack floating ip unset --port {} && openstack floating ip set {}`.",
        floating_ip,
        target,
    )


def midonet_cli(*commands: Iterable[object]) -> Command:
    """One line that runs midonet-cli with each list of words."""
    return Command("; ".join(Command.of("midonet-cli", "-e", *words) for words in commands))


def _quoted(value: object) -> str:
    if isinstance(value, Command):
        return value
    return shlex.quote(str(value).replace("`", "'"))
