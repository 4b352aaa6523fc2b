# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Speed, driver and offloads of the physical interfaces."""

from __future__ import annotations

from typing import Any, Dict, List, Tuple, TypedDict

from ..annotated import Annotated
from ..parsers import ethtool
from . import _shared
from ._context import Evidence


class LinkSettings(TypedDict):
    name: Annotated[str, "The interface."]
    speed_mbps: Annotated[int | None, "Its speed, in megabits per second; null without a link."]
    duplex: Annotated[str | None, "Full or Half."]
    auto_negotiation: Annotated[bool | None, "Speed and duplex were negotiated."]
    link_detected: Annotated[bool | None, "A link is detected."]
    driver: Annotated[str | None, "Its driver."]
    driver_version: Annotated[str | None, "The driver's version."]
    firmware: Annotated[str | None, "The firmware's version."]
    bus: Annotated[str | None, "Its PCI address."]
    large_receive_offload: Annotated[
        bool | None,
        "Large receive offload is on, which breaks forwarded traffic.",
    ]
    large_receive_offload_fixed: Annotated[bool | None, "The driver prevents LRO from being changed."]
    offloads: Annotated[list[str], "Checksum, segmentation and tunnel offloads that are on."]


ITEMS: Tuple[str, ...] = ("underlay.link_settings",)
GROUPS: Tuple[str, ...] = ()

_KEPT = ("name", "speed_mbps", "duplex", "auto_negotiation", "link_detected", "driver", "driver_version", "firmware", "bus")
_OFFLOADS = (
    "rx-checksumming", "tx-checksumming", "tcp-segmentation-offload", "generic-segmentation-offload", "generic-receive-offload",
    "tx-gre-segmentation", "tx-udp_tnl-segmentation", "tx-udp_tnl-csum-segmentation",
)  # fmt: skip
_LRO = "large-receive-offload"


def build(evidence: Evidence) -> List[Dict[str, Any]]:
    """One object per physical interface. An empty list where there is none (containers, some clouds)."""
    found = evidence.read("underlay.link_settings", _shared.parse_ethtool, accept=(0, 1, 75, 80, 81, 82))
    return [_settings(device) for device in found if device["name"] is not None]


def _settings(device: ethtool.Device) -> Dict[str, Any]:
    offload = device["features"].get(_LRO)
    kept: Dict[str, Any] = {name: device[name] for name in _KEPT}  # type: ignore[literal-required]
    kept["large_receive_offload"] = offload["on"] if offload else None
    kept["large_receive_offload_fixed"] = offload["fixed"] if offload else None
    kept["offloads"] = [name for name in _OFFLOADS if name in device["features"] and device["features"][name]["on"]]
    return kept
