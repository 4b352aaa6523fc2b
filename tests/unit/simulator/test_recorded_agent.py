# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Simulated hosts print what the hosts of real agents printed (tests/recorded/agent-5.6.0)."""

from __future__ import annotations

import json
import re
from collections import Counter
from typing import Any

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.overlay import mm_dpctl
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.underlay import ip_link
from formats import old_logs
from simulator import layout, simulate, topology, write
from simulator.model import Fleet, Generation, Host
from simulator.printers import flows

from tests.support import RECORDED

LINK_FIELDS = ("kind", "flags", "oper_state", "mtu", "master", "parent", "udp_port", "tx_dropped")
# A flow out of a tunnel shows its first packet, which is ARP. Its counters follow four lines later.
TUNNEL_FLOW = re.compile(r"TunnelSrc=(?P<peer>[\d.]+).*ArpOp.*\n(?:.*\n){3}.*packets=(?P<packets>\d+)")
LINK_HEAD = re.compile(r"^\d+: ([^:@]+)\S*: <(\S+)> mtu (\d+) qdisc \S+ (?:master (\S+) )?state (\S+)", re.MULTILINE)


def recorded(name: str) -> str:
    return (RECORDED / "agent-5.6.0" / name).read_text("utf-8")


def fleet_of(generation: Generation = "v5", version: str = "5.6.0") -> Fleet:
    """Build a fleet like the recorded one, with one VXLAN zone."""
    fleet = layout.build(9, generation, 1)
    for host in fleet.agents:
        assert host.agent is not None
        host.agent.version, host.tunnel_type = version, "vxlan"
    return fleet


def printed(fleet: Fleet, host: Host, command_id: str) -> str:
    """Return a generated host's output of a command in round 1."""
    only_this_host = write.Look(hosts=[host.name], reads_topology=False)
    first_round, _second = dict(write.host_outputs(simulate.fleet_state(fleet), look=only_this_host))[host.name]
    return next(output.stdout for output in first_round if output.command_id == command_id)


def without_port_ids(text: str) -> str:
    """Remove the parts of interface names that come from a port's ID."""
    return re.sub(r"bgp-[0-9a-f]{7}", "bgp", re.sub(r"tap[0-9a-f]{8}-[0-9a-f]{2}", "tap", text))


def links(text: str) -> dict[str, dict[str, Any]]:
    """Parse `ip -d -s link` into links by name, omitting the NICs, which differ between hosts."""
    parsed = ip_link.parse(without_port_ids(text)).data
    return {link["name"]: {name: link[name] for name in LINK_FIELDS} for link in parsed if link["kind"] != "ether"}


def link_heads(text: str) -> set[tuple[str, ...]]:
    """Return the name, flags, MTU, master and state of each link in `ip addr`, omitting the NICs."""
    return {head for head in LINK_HEAD.findall(without_port_ids(text)) if not head[0].startswith(("eth", "old"))}


def built_in_ports(text: str) -> set[tuple[int, str, str]]:
    """Return the number, name and kind of each port that `mm-dpctl --show` lists, except the taps."""
    ports = mm_dpctl.parse_show(text.partition("### ")[0]).data["ports"]
    return {(port["number"], port["name"], port["kind"]) for port in ports if not port["name"].startswith("tap")}


def masks(text: str, pattern: str) -> set[str]:
    """Return the masks of the flows whose match contains the pattern."""
    return {mask for match, mask in re.findall(r"Match: (.*)\n *Mask: +(.*)", text) if re.search(pattern, match)}


def api_rows(fleet: Fleet, path: str) -> list[dict[str, Any]]:
    """Return a listing of the generated fleet's API."""
    _status, _media, body = topology.api(simulate.fleet_state(fleet)).respond(path, "*/*")
    return list(json.loads(body))


def test_a_compute_has_the_recorded_links() -> None:
    fleet = fleet_of()
    assert links(printed(fleet, fleet.of("compute")[0], "underlay.ip_link")) == links(recorded("ip/link.compute1.txt"))


@pytest.mark.parametrize(("command_id", "file"), [("underlay.ip_addr", "ip/addr.gw1.txt"), ("bgp.addresses", "ip/addr.bgp-namespace.txt")])
def test_a_gateway_has_the_recorded_links(command_id: str, file: str) -> None:
    fleet = fleet_of()
    assert link_heads(printed(fleet, fleet.of("gateway")[0], command_id)) == link_heads(recorded(file))


def test_every_agent_has_the_same_recirculation_route() -> None:
    fleet = fleet_of()
    [route] = [line for line in recorded("ip/addr.gw1.txt").splitlines() if line.startswith("169.254.")]
    for host in fleet.agents:
        assert route in printed(fleet, host, "underlay.ip_route"), host.name


def test_the_datapath_has_the_recorded_ports() -> None:
    fleet = fleet_of()
    assert built_in_ports(printed(fleet, fleet.of("compute")[0], "overlay.datapath")) == built_in_ports(recorded("dpctl/show.txt"))


def test_a_legacy_agent_has_tunnel_links_on_centos_but_not_on_ubuntu() -> None:
    """Tunnel ports are no links in Linux 3.13, but CentOS has backported them."""
    fleet = fleet_of("legacy", "2015.06.1")
    ubuntu, centos = fleet.of("compute")[:2]
    layout.centos(centos)
    without_tunnels = {"lo", "midonet", "tap"}
    assert set(links(printed(fleet, ubuntu, "underlay.ip_link"))) == without_tunnels
    tunnels = {"gre0", "gretap0", "tngre-overlay", "tnvxlan-overlay", "tnvxlan-vtep"}
    assert set(links(printed(fleet, centos, "underlay.ip_link"))) == without_tunnels | tunnels


@pytest.mark.parametrize(
    ("match", "file"),
    [
        pytest.param("TunnelKey", "dpctl/dump.pings.txt", id="out of a tunnel"),
        pytest.param("NetworkProto=tcp", "dpctl/dump.chain-drops-ssh.txt", id="TCP"),
        pytest.param("^(?!.*Tunnel).*ArpOp", "dpctl/dump.chain-drops-ssh.txt", id="ARP from a tap"),
    ],
)
def test_flows_have_the_recorded_masks(match: str, file: str) -> None:
    host = simulate.fleet_state(fleet_of()).fleet.of("compute")[0]
    host.booting = True  # a booting VM sends ARP
    assert masks("".join(flows.dump(host)), match) == masks(recorded(file), match)


def test_all_packets_from_a_peer_to_a_port_share_one_flow() -> None:
    host = simulate.fleet_state(fleet_of()).fleet.of("compute")[0]
    received = [conversation for conversation in host.conversations if not conversation.sent]
    packets_by_peer: Counter[str] = Counter()
    for conversation in received:
        packets_by_peer[conversation.peer] += conversation.packets
    assert len(received) > len(packets_by_peer), "no peer has several conversations"

    tunnel_flows = TUNNEL_FLOW.findall("".join(flows.dump(host)))

    assert sorted((peer, int(packets)) for peer, packets in tunnel_flows) == sorted(packets_by_peer.items())


def test_the_mac_table_forgets_a_silent_vm_and_dhcp_does_not() -> None:
    fleet = fleet_of()
    silent, talking = (host.vms[0] for host in fleet.of("compute")[:2])
    silent.rx.more_packets = 0
    learned = {row["macAddr"] for row in api_rows(fleet, f"bridges/{fleet.bridge_id}/mac_table")}
    leased = {row["macAddr"] for row in api_rows(fleet, f"bridges/{fleet.bridge_id}/dhcp/10.9.0.0_16/hosts")}
    assert talking.mac in learned
    assert leased - learned == {silent.mac}


def test_a_port_that_is_administratively_down_stays_active_as_in_the_real_api() -> None:
    fleet = fleet_of()
    fleet.of("compute")[0].vms[0].port_admin_up = False
    for ports in (json.loads(recorded("rest/ports.admin-down.json")), api_rows(fleet, "ports")):
        [disabled] = [port for port in ports if not port["adminStateUp"]]
        assert disabled["active"] is True


@pytest.mark.parametrize(
    ("group", "command_id", "file", "entries"),
    [
        ("gateway", "agent.log", "midolman", old_logs.of_agent("v5", is_gateway=True)),
        ("api", "api.log", "midonet-cluster", old_logs.CLUSTER),
        ("zookeeper", "zookeeper.log", "zookeeper", old_logs.ZOOKEEPER),
    ],
)
def test_generated_logs_have_the_harmless_errors_of_real_healthy_logs(
    group: str, command_id: str, file: str, entries: tuple[old_logs.Entry, ...]
) -> None:
    """An entry is a tuple of texts, which must appear on one line in this order."""
    fleet = fleet_of()
    for log in (recorded(f"log/{file}.healthy.txt"), printed(fleet, fleet.of(group)[0], command_id)):
        for entry in entries:
            assert re.search(".*".join(map(re.escape, entry)), log), entry
