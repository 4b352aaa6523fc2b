# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What each host's tunnel ports sent, against what those of all other hosts received.

Pings through security groups or NAT leave no flow, so tunnel_traffic.py does not see them. Ports count them, but not by peer.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Annotated

from .....module_utils._host.underlay.links import Growth
from ..builders import fleet_fact
from ..entry import Built, HostEntry, about
from ..hosts import Host
from ..index import Fleet
from .tunnel_timing import period_of


class TunnelBalance(HostEntry, kw_only=True):
    sent: Annotated[int, "Packets that its tunnel ports sent between the two samples (count)."]
    received: Annotated[int, "Packets that they received (count)."]
    others_sent: Annotated[int, "Packets that the tunnel ports of all other hosts sent (count)."]
    others_received: Annotated[int, "Packets that those received (count)."]


@fleet_fact("tunnel_balances")
def build_tunnel_balances(fleet: Fleet) -> Built[list[TunnelBalance] | None]:
    """One entry for each agent; null unless all live agents were counted at the same time."""
    growths = {host.name: _growths(host) for host in fleet.agents}
    has_all_agents = all(agent.id in fleet.by_id for agent in fleet.topology.hosts.values() if agent.alive)
    if not has_all_agents or not all(growths.values()) or not _were_counted_together(fleet.agents):
        return None, about("not_applicable", "needs two samples of the tunnel ports of all agents, taken at the same time")
    sent = {name: sum(growth["tx_packets"] or 0 for growth in of_host) for name, of_host in growths.items()}
    received = {name: sum(growth["rx_packets"] or 0 for growth in of_host) for name, of_host in growths.items()}
    return list(_balances(sent, received)), about(evidence=["overlay.datapath"])


def _balances(sent: Mapping[str, int], received: Mapping[str, int]) -> Iterator[TunnelBalance]:
    all_sent = sum(sent.values())
    all_received = sum(received.values())
    for host in sent:
        yield TunnelBalance(
            host=host,
            sent=sent[host],
            received=received[host],
            others_sent=all_sent - sent[host],
            others_received=all_received - received[host],
        )


def _growths(host: Host) -> list[Growth]:
    """The other tunnel ports lead to VTEPs, or back into the host."""
    return [port["delta"] for name, port in host.tunnel_ports.items() if name.endswith("-overlay") and port["delta"]]


def _were_counted_together(hosts: list[Host]) -> bool:
    periods = list(filter(None, map(period_of, hosts)))
    if len(hosts) < 2 or len(periods) < len(hosts):
        return False
    return max(period.start for period in periods) < min(period.end for period in periods)
