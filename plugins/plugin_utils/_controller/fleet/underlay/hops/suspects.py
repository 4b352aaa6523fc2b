# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""List the settings of each host that may drop the cloud's packets, but cannot be interpreted (docs/internals/verdict.md#hops)."""

from __future__ import annotations

from collections.abc import Iterable
from operator import attrgetter
from typing import Annotated

from ...builders import fleet_fact
from ...entry import Built, HostEntry, about
from ...overlay.tunnel_traffic import TunnelTraffic
from ..firewall.verdicts import FirewallPort
from .interfaces import Hop


class Suspect(HostEntry, kw_only=True):
    """A setting that may drop packets of one kind of traffic."""

    setting: Annotated[str | None, "The setting and its interface, in words."] = None
    traffic: Annotated[str | None, "What passes it, such as tunnel, uplink, zookeeper or minion."] = None
    fewest_lost: Annotated[int | None, "Of the host's tunnels that delivered nothing, the fewest packets that one was sent (count)."] = None


@fleet_fact("suspects")
def build_suspects(
    hops: Iterable[Hop], firewall_ports: Iterable[FirewallPort], tunnel_traffic: Iterable[TunnelTraffic] | None
) -> Built[Iterable[Suspect]]:
    """List the settings on the packets' way whose effect is unknown, such as XDP programs and rules with unknown matches, by host.

    A host whose interfaces are unknown has one entry with null values.
    """
    fewest_lost = _fewest_lost_by_host(tunnel_traffic or ())
    found = [(hop.host, setting, use) for hop in hops for setting in hop.suspects for use in hop.used_for or ()]
    found += [(port.host, f'the firewall rule "{port.rule}"', port.service) for port in firewall_ports if port.verdict == "undecidable"]
    suspects = [
        Suspect(host=host, setting=setting, traffic=traffic, fewest_lost=fewest_lost.get(host))
        for host, setting, traffic in dict.fromkeys(found)
    ]
    suspects += (Suspect(host=hop.host, reason=hop.reason) for hop in hops if hop.name is None)
    return sorted(suspects, key=attrgetter("host")), about(evidence=["underlay.ip_link", "underlay.filters", "underlay.firewall"])


def _fewest_lost_by_host(tunnels: Iterable[TunnelTraffic]) -> dict[str, int]:
    """Return, for both ends of the tunnels that delivered nothing, the fewest packets that one of them was sent."""
    silent = [tunnel for tunnel in tunnels if tunnel.arrived is False or tunnel.loses_requests]
    most_first = sorted(silent, key=lambda tunnel: tunnel.sent_possibly or 0, reverse=True)
    return {host: tunnel.sent_possibly or 0 for tunnel in most_first for host in (tunnel.host, tunnel.peer)}
