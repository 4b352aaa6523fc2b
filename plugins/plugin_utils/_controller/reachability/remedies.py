# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Advice with commands to paste. Values come from tenants and foreign records: none may start a command, or be more than one word of it."""

from __future__ import annotations

import shlex


class Command(str):
    """Words that are already quoted for a shell."""

    @classmethod
    def of(cls, *words: object) -> Command:
        return cls(" ".join(map(_quoted, words)))


def rules_query(chain: object) -> tuple[str, ...]:
    """The words with which midonet-cli lists a chain's rules."""
    return ("chain", str(chain), "list", "rule")


def routes_query(router: str) -> tuple[str, ...]:
    return ("router", router, "list", "route")


def remedy(template: str, *values: object) -> str:
    """Whole sentences with commands in backticks. Each {} stands for a value."""
    return template.format(*map(_quoted, values))


def add_route(router: str, destination: str, port: str, next_hop: str | None = None) -> str:
    """Restores a route without touching the router's other traffic."""
    via = ("gw", next_hop) if next_hop else ()
    route = Command.of("type", "normal", "src", "0.0.0.0/0", "dst", destination, *via, "port", port)
    return remedy("Add the route: `midonet-cli -e router {} add route {}` on an API host.", router, route)


def _quoted(value: object) -> str:
    if isinstance(value, Command):
        return value
    return shlex.quote(str(value).replace("`", "'"))
