# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Speed, driver and offloads of the physical interfaces."""

from __future__ import annotations

from typing import (
    TypedDict,
)

from ..annotated import Annotated
from ..evidence import Evidence, subsystem
from ..services import shared
from . import ethtool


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


_COMMAND = "underlay.link_settings"


_OFFLOADS = (
    "rx-checksumming",
    "tx-checksumming",
    "tcp-segmentation-offload",
    "generic-segmentation-offload",
    "generic-receive-offload",
    "tx-gre-segmentation",
    "tx-udp_tnl-segmentation",
    "tx-udp_tnl-csum-segmentation",
)


@subsystem("link_settings", [_COMMAND])
def build(evidence: Evidence) -> list[LinkSettings]:
    """What ethtool reports for each physical interface. An empty list where there is none (containers, some clouds)."""
    devices = evidence.read(_COMMAND, shared.parse_ethtool, accept=(0, 1, 75, 80, 81, 82))
    return [_settings(device["name"], device) for device in devices if device["name"] is not None]


def _settings(name: str, device: ethtool.Device) -> LinkSettings:
    features = device["features"]
    lro = features.get("large-receive-offload")
    return LinkSettings(
        name=name,
        speed_mbps=device["speed_mbps"],
        duplex=device["duplex"],
        auto_negotiation=device["auto_negotiation"],
        link_detected=device["link_detected"],
        driver=device["driver"],
        driver_version=device["driver_version"],
        firmware=device["firmware"],
        bus=device["bus"],
        large_receive_offload=lro["on"] if lro else None,
        large_receive_offload_fixed=lro["fixed"] if lro else None,
        offloads=[offload for offload in _OFFLOADS if offload in features and features[offload]["on"]],
    )
