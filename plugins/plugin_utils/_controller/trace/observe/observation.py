# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What one point of the path shows of the traced packets."""

from __future__ import annotations

from collections.abc import Iterable
from enum import Enum

from msgspec import Struct

from ..phrases import Text

# The commands whose output is the evidence of an observation.
DATAPATH = "overlay.datapath"
FLOWS = "overlay.path"
LIBVIRT = "vm.libvirt"
LINKS = "underlay.ip_link"
TOOL_OUTPUT = "vm.undo"  # it stops the opt-in tools, and prints what tcpdump and mm-trace saw
API = "topology.rest"
BGP = "bgp.routes"


class Direction(Enum):
    """The two directions of a trace. The values are those in results and reports."""

    FORWARD = "there"  # from the source of the trace to its destination
    RETURN = "back"


class Observation(Struct, frozen=True):
    """Whether the packets of one direction were seen at one component of a host: a tap, the datapath, a tunnel or an uplink."""

    direction: Direction
    host: str
    component: Text
    seen: bool | None  # None: it could not be checked
    evidence: str  # ID of the command
    packets: int | None = None  # between the two samples, at least
    why_unchecked: Text = ""


Observations = tuple[Observation, ...]


def all_seen(observations: Iterable[Observation]) -> bool:
    return all(observation.seen for observation in observations)


def seen_observations(observations: Iterable[Observation]) -> Observations:
    return tuple(observation for observation in observations if observation.seen)


def unchecked_observations(observations: Iterable[Observation]) -> Observations:
    return tuple(observation for observation in observations if observation.seen is None)


def in_direction(observations: Iterable[Observation], direction: Direction) -> Observations:
    return tuple(observation for observation in observations if observation.direction is direction)


def ends_on_forward_path(observations: Observations) -> bool:
    """Whether the observations never get to the return path: the last one is of the forward path, or there is none."""
    return not observations or observations[-1].direction is Direction.FORWARD


def all_checked(observations: Iterable[Observation]) -> bool:
    return not unchecked_observations(observations)
