# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Fixes for the administrative state of a port, network or router.

What Neutron has disabled is enabled in Neutron. Otherwise the two sides would differ, and Neutron's next update would undo the fix.
"""

from __future__ import annotations

from typing import Literal

from ..model import NeutronObjects, Topology
from .api_repairs import resend
from .remedies import Command, midonet_cli, remedy

Noun = Literal["port", "network", "router"]

_IN_MIDONET = {"port": "port", "network": "bridge", "router": "router"}


def enable(topology: Topology, noun: Noun, uuid: str) -> str:
    """The fix for an object that is down in MidoNet."""
    wanted, copied = _states(topology, noun, uuid)
    if wanted is False:
        return remedy("Unless it was disabled on purpose, run `{}`.", enable_in_neutron(noun, uuid))
    if copied is False:
        # The client sends nothing for --enable if Neutron already has it enabled.
        return resend(noun, [uuid])
    in_midonet = _set_in_midonet(noun, uuid, "up")
    is_owner_unknown = wanted is None and (not topology.ports.was_read or topology.neutron_copy_failed)
    if is_owner_unknown:
        return remedy(
            "Unless it was disabled on purpose, enable it. If Neutron has it disabled, run `{}`, otherwise `{}` on an API host.",
            enable_in_neutron(noun, uuid),
            in_midonet,
        )
    return remedy("Unless it was disabled on purpose, run `{}` on an API host.", in_midonet)


def reconcile(topology: Topology, noun: Noun, uuid: str) -> str:
    """The fix for an object that is up in MidoNet, but down in MidoNet's copy of Neutron's objects."""
    wanted, _copied = _states(topology, noun, uuid)
    if wanted:
        return resend(noun, [uuid])
    disable = remedy("Disable it in MidoNet too: `{}` on an API host.", _set_in_midonet(noun, uuid, "down"))
    return keep_or_cut(enable_in_neutron(noun, uuid), f"all traffic through the {noun}", disable)


def keep_or_cut(keep: Command, traffic: str, cut: str) -> str:
    """A fix with two ways to make Neutron and MidoNet agree: the harmless command `keep`, then the advice `cut`, which stops `traffic`."""
    first = remedy("To keep traffic flowing, run `{}`.", keep)
    return f"{first} Only if you want to cut {traffic}, {cut[0].lower()}{cut[1:]}"


def enable_in_neutron(noun: str, uuid: str) -> Command:
    return Command.of("openstack", noun, "set", "--enable", uuid)


def is_up_in(side: NeutronObjects, noun: Noun, uuid: str) -> bool | None:
    """The state in Neutron's lists or in MidoNet's copy of them; None if the object is not listed."""
    listed = side.catalogs[f"{noun}s"].get(uuid)
    return listed.admin_up if listed else None


def _states(topology: Topology, noun: Noun, uuid: str) -> tuple[bool | None, bool | None]:
    """Whether the object is up (in Neutron, in MidoNet's copy); None if unlisted. If Neutron did not list it, both are the copy's."""
    wanted = is_up_in(topology.neutrons_own, noun, uuid)
    copied = is_up_in(topology.neutron, noun, uuid)
    return (copied if wanted is None else wanted), copied


def _set_in_midonet(noun: Noun, uuid: str, state: str) -> Command:
    return midonet_cli((_IN_MIDONET[noun], uuid, "set", "state", state))
