# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""How the kernel datapath hands packets without a flow to the agent."""

from __future__ import annotations

from typing import (
    TypedDict,
)

from ..annotated import Annotated
from ..evidence import Evidence, Missing, NotApplicable, subsystem
from . import datapath_features


class Upcalls(TypedDict):
    """How the datapath hands packets without a flow to the agent."""

    user_features: Annotated[int, "The datapath's user features, as a bit mask."]
    per_cpu: Annotated[bool, "Upcalls are dispatched per CPU. The agent listens per port, so it then receives none."]


_COMMAND = "overlay.upcalls"


_DATAPATH = "midonet"
_DISPATCH_PER_CPU = 8


@subsystem("upcalls", [_COMMAND], groups=["compute", "gateway"])
def build(evidence: Evidence) -> Upcalls:
    """The upcall mode of MidoNet's datapath. Other checks report a missing module or datapath."""
    evidence.require_command(_COMMAND)
    entries = evidence.read(_COMMAND, datapath_features.parse, empty_is_known=False)
    for entry in entries:
        if entry["name"] == _DATAPATH:
            return _upcalls(entry)
    if evidence.gaps or evidence.unread:
        raise Missing(f"{_COMMAND} is incomplete")
    if any(entry["missing"] == "module" for entry in entries):
        raise NotApplicable("the openvswitch module is not loaded")
    raise NotApplicable("the kernel has no datapath named midonet")


def _upcalls(entry: datapath_features.Entry) -> Upcalls:
    features = entry["features"] or 0
    # Kernels before 5.4 store feature bits that they do not implement. The masks cache (5.9) shows that this is not one of them.
    kernel_rejects_unknown_features = bool(entry["has_masks_cache"])
    requested = bool(features & _DISPATCH_PER_CPU)
    return Upcalls(user_features=features, per_cpu=requested and kernel_rejects_unknown_features)
