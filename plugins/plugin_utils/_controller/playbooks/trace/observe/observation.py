# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Observations, which record whether one point of the path saw the traced packets."""

from __future__ import annotations

from collections.abc import Iterable
from enum import Enum

from msgspec import Struct

# The commands whose output is the evidence of an observation.
DATAPATH = "overlay.datapath"
FLOWS = "overlay.path"
LIBVIRT = "vm.libvirt"
LINKS = "underlay.ip_link"
TOOL_OUTPUT = "vm.undo"  # this command stops the opt-in tools, and prints what tcpdump and mm-trace saw
API = "topology.rest"
BGP = "bgp.routes"


class Direction(Enum):
    """The two directions of a trace. The values are those in results and reports."""

    FORWARD = "there"  # from the source of the trace to its destination
    RETURN = "back"


class Observation(Struct, frozen=True):
    """A record of whether one direction's packets were seen at one component of a host: a tap, datapath, tunnel or uplink."""

    direction: Direction
    host: str
    component: str
    seen: bool | None  # None if the component could not be checked
    evidence: str  # the ID of the command whose output shows this
    packets: int | None = None  # a lower bound on the packets between the two samples; None if not counted
    why_unchecked: str = ""


Observations = tuple[Observation, ...]


def all_seen(observations: Iterable[Observation]) -> bool:
    """Return whether every hop was checked and saw the packets."""
    return all(observation.seen for observation in observations)


def seen_observations(observations: Iterable[Observation]) -> Observations:
    """Return the observations of the hops that saw the packets."""
    return tuple(observation for observation in observations if observation.seen)


def unchecked_observations(observations: Iterable[Observation]) -> Observations:
    """Return the observations of the hops that could not be checked."""
    return tuple(observation for observation in observations if observation.seen is None)


def in_direction(observations: Iterable[Observation], direction: Direction) -> Observations:
    """Return only the observations of the forward path, or only those of the return path."""
    return tuple(observation for observation in observations if observation.direction is direction)


def ends_on_forward_path(observations: Observations) -> bool:
    """Return whether the observations stop before the return path; True if there are none."""
    return not observations or observations[-1].direction is Direction.FORWARD


def all_checked(observations: Iterable[Observation]) -> bool:
    """Return whether every hop could be checked, regardless of whether it saw the packets."""
    return not unchecked_observations(observations)
