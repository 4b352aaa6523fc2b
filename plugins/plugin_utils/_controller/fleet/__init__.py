# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Facts that exist only between hosts: tunnels, the ensemble, clocks, bindings. PRIVATE to the collection: may change without notice.

``build`` makes lists of subjects out of every host's facts; ``round_two`` says what a host is asked next. What could not be
learnt stays in the lists with null leaves and a reason: a host that is silent must not look like a host without faults.
FleetFacts describes the result: each file declares its own lists and their entries.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Annotated, Any

from ....module_utils._host.facts import HostFacts
from . import (
    agents,
    bindings,
    cards,
    common,
    coverage,
    dhcp,
    firewall,
    gateways,
    last_words,
    links,
    measured,
    neutron,
    plan,
    server_paths,
    servers,
    services,
    software,
    taps,
    times,
    tunnel_traffic,
    tunnels,
    uplink_ports,
    zones,
)
from .entry import About
from .hosts import Host, Lists, index, read_host

__all__ = ["FleetFacts", "Host", "build", "of_hosts", "plan_slice", "read_host", "round_two"]


class FleetFacts(
    agents.AgentFacts,
    bindings.BindingFacts,
    cards.CardFacts,
    common.CommonFacts,
    coverage.CoverageFacts,
    dhcp.DhcpFacts,
    firewall.FirewallFacts,
    gateways.GatewayFacts,
    last_words.LastWordsFacts,
    links.LinkFacts,
    neutron.NeutronFacts,
    server_paths.ServerPathFacts,
    servers.ServerFacts,
    services.ServiceFacts,
    software.SoftwareFacts,
    taps.TapFacts,
    times.TimeFacts,
    tunnel_traffic.TunnelTrafficFacts,
    tunnels.TunnelFacts,
    uplink_ports.UplinkPortFacts,
    zones.ZoneFacts,
):
    about: Annotated[dict[str, About], "Where each list came from."]
    round_two: Annotated[dict[str, plan.RoundTwo], "By host, the parameters of the second round."]


def build(hosts: Iterable[HostFacts]) -> dict[str, Any]:
    """The facts of the fleet out of the facts of its hosts, which may be a stream: each is looked at once."""
    return of_hosts(map(read_host, hosts))


def of_hosts(hosts: Iterable[Host]) -> dict[str, Any]:
    """The facts of the fleet out of what read_host() kept of each host.

    The result does not depend on the order in which hosts come; its size and the time it takes grow with the number of
    hosts (pairs are sampled, see tunnels.offsets).
    """
    fleet = index(sorted(hosts, key=lambda host: host.name))
    lists: Lists = dict(tunnels.build(fleet))
    endpoints: list[Any] = lists["tunnel_endpoints"][0]
    peers = tunnels.plan_probes({entry["host"]: entry for entry in endpoints if entry["address"]})
    lists.update(tunnel_traffic.build(fleet, endpoints, peers))
    lists.update(services.build(fleet))
    traffic = measured.Traffic(fleet, lists)
    for pair in lists["tunnel_pairs"][0] or ():
        if pair["received"] == 0:
            pair["measured"] = traffic.tunnelled(pair["host"], pair["peer"])
    lists.update(links.build(fleet, endpoints, traffic))
    lists.update(cards.build(fleet, lists["used_links"][0]))
    lists.update(agents.build(fleet, lists["tunnel_pairs"][0]))
    lists.update(taps.build(fleet))
    lists.update(neutron.build(fleet))
    lists.update(zones.build(fleet))
    lists.update(dhcp.build(fleet, endpoints))
    lists.update(bindings.build(fleet))
    lists.update(software.build(fleet))
    lists.update(common.build(fleet))
    lists.update(times.build(fleet))
    lists.update(coverage.build(fleet))
    lists.update(servers.build(fleet))
    lists.update(last_words.build(fleet))
    asked = plan.build(fleet, endpoints)
    lists.update(server_paths.build(fleet, asked))
    server_paths.note_filtered(fleet, lists["tunnel_pairs"][0], lists["server_paths"][0], traffic)
    lists.update(gateways.build(fleet, lists["bindings"][0]))
    lists.update(uplink_ports.build(fleet, lists["bindings"][0]))
    lists.update(firewall.build(fleet, endpoints, peers, traffic))
    if not fleet.agents and not any(host.is_in("api") for host in fleet.hosts):
        for name, (_unused, told) in lists.items():
            if told["state"] == "unknown" and told["reason"] == fleet.topology_reason:
                lists[name] = (None, {**told, "state": "not_applicable", "reason": "no host in this fleet runs MidoNet"})
    return {
        **{name: value for name, (value, _unused) in lists.items()},
        "about": {name: told for name, (_unused, told) in lists.items()},
        "round_two": asked,
    }


def plan_slice(hosts: Iterable[Host]) -> dict[str, dict[str, Any]]:
    """The parameters of the second round by host, for hosts that may be only a slice of the fleet that NSDB lists."""
    fleet = index(sorted(hosts, key=lambda host: host.name))
    sliced = any(row["alive"] and row["id"] not in fleet.by_id for row in fleet.topology["hosts"] or ())
    return plan.build(fleet, tunnels.endpoints_of(fleet), sliced)


def round_two(fleet: Mapping[str, Any], host: str) -> dict[str, Any]:
    """A host's command parameters for the second round.

    RoundTwo describes them. A parameter that is not known is left out, and with it the items that need it.
    """
    return dict((fleet.get("round_two") or {}).get(host) or {})
