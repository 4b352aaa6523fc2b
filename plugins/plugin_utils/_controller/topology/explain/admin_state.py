# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Write fixes for the administrative state of a port, network or router.

An object that was disabled in Neutron must be enabled in Neutron. Otherwise the two sides would differ, and Neutron's next update would
undo the fix.
"""

from __future__ import annotations

from typing import Literal

from ...texts.shell import Command, advice
from ..model import NeutronObjects, Topology
from .api_repairs import resend
from .remedies import midonet_cli

Noun = Literal["port", "network", "router"]

_MIDONET_NOUNS = {"port": "port", "network": "bridge", "router": "router"}


def enable(topology: Topology, noun: Noun, uuid: str) -> str:
    """Write the fix for a port, network or router that is administratively down in MidoNet.

    The fix applies where the object was disabled: in Neutron, in MidoNet's outdated copy of the Neutron object, or in MidoNet alone. If
    Neutron's state could not be read, the commands for both Neutron and MidoNet are offered.
    """
    up_in_neutron, up_in_copy = _admin_states(topology, noun, uuid)
    if up_in_neutron is False:
        return advice(t"Unless it was disabled on purpose, run `{enable_in_neutron(noun, uuid)}`.")
    if up_in_copy is False:
        # The client sends nothing for --enable if Neutron already has it enabled.
        return resend(noun, [uuid])
    midonet_command = _set_in_midonet(noun, uuid, "up")
    is_neutron_state_unknown = up_in_neutron is None and (not topology.ports.was_read or topology.neutron_copy_failed)
    if is_neutron_state_unknown:
        return advice(
            t"Unless it was disabled on purpose, enable it. "
            t"If Neutron has it disabled, run `{enable_in_neutron(noun, uuid)}`, otherwise `{midonet_command}` on an API host."
        )
    return advice(t"Unless it was disabled on purpose, run `{midonet_command}` on an API host.")


def reconcile(topology: Topology, noun: Noun, uuid: str) -> str:
    """Write the fix for an object that is up in MidoNet, but down in MidoNet's copy of Neutron's objects.

    If Neutron itself has the object up, only the copy needs refreshing. Otherwise the operator has to choose which side is right.
    """
    up_in_neutron, _up_in_copy = _admin_states(topology, noun, uuid)
    if up_in_neutron:
        return resend(noun, [uuid])
    disable = advice(t"Disable it in MidoNet too: `{_set_in_midonet(noun, uuid, 'down')}` on an API host.")
    return keep_or_cut(enable_in_neutron(noun, uuid), f"all traffic through the {noun}", disable)


def keep_or_cut(keep_command: Command, traffic: str, cut_advice: str) -> str:
    """Write a fix that offers two ways to make Neutron and MidoNet agree, the harmless way first.

    Args:
        keep_command: The command that keeps traffic flowing.
        traffic: The traffic that the alternative stops, such as "all traffic through the port".
        cut_advice: The alternative, in whole sentences.
    """
    keep_advice = advice(t"To keep traffic flowing, run `{keep_command}`.")
    return f"{keep_advice} Only if you want to cut {traffic}, {cut_advice[0].lower()}{cut_advice[1:]}"


def enable_in_neutron(noun: str, uuid: str) -> Command:
    """Build the openstack command that enables an object. `noun` is its type, such as "port"."""
    return Command.of("openstack", noun, "set", "--enable", uuid)


def is_up_in(side: NeutronObjects, noun: Noun, uuid: str) -> bool | None:
    """Return whether an object is administratively up, or None if it is not listed.

    Args:
        side: Either Neutron's own objects, or MidoNet's copy of them.
    """
    listed = side.catalogs[f"{noun}s"].get(uuid)
    return listed.admin_up if listed else None


def _admin_states(topology: Topology, noun: Noun, uuid: str) -> tuple[bool | None, bool | None]:
    """Return whether an object is up, as (in Neutron, in MidoNet's copy of Neutron's objects), with None for unlisted.

    If Neutron did not list the object, the copy's state is used for both.
    """
    up_in_neutron = is_up_in(topology.neutron_api_objects, noun, uuid)
    up_in_copy = is_up_in(topology.neutron, noun, uuid)
    return (up_in_copy if up_in_neutron is None else up_in_neutron), up_in_copy


def _set_in_midonet(noun: Noun, uuid: str, state: str) -> Command:
    """Build the midonet-cli command that sets an object's administrative state to "up" or "down"."""
    return midonet_cli((_MIDONET_NOUNS[noun], uuid, "set", "state", state))
