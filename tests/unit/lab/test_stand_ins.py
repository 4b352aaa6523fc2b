# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The lab's stand-ins reproduce the output of MidoNet's own programs byte for byte."""

from __future__ import annotations

import json
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.agent import mn_conf
from formats import midonet_cli, mm_dpctl, mm_tools, rest
from lab.fleet import load
from standin import nsdb_objects, openvswitch

from tests.support import TESTS
from tests.support.lab import HOST_WITH_INACTIVE_PORTS, RunningAgents

GOLDEN = TESTS / "golden" / "data"
# The suffix of the functions in formats.mm_dpctl, by the folder of golden files.
PRINTER_SUFFIXES = {"2015.06": "a", "v5": "b"}
DPCTL = [path for folder in PRINTER_SUFFIXES for path in sorted((GOLDEN / folder).glob("*-[0-9]*.json"))]


def dpctl_output(path: Path) -> str:
    """Print the datapaths or flows of a golden JSON file, whose name begins with the subcommand."""
    data = json.loads(path.read_text())
    subcommand = path.name.split("-")[0]
    printer = getattr(mm_dpctl, f"{subcommand}_{PRINTER_SUFFIXES[path.parent.name]}")
    return str(printer({"list": data.get("datapaths"), "show": data, "dump": data.get("flows")}[subcommand]))


@pytest.mark.parametrize("path", DPCTL, ids=lambda path: f"{path.parent.name}/{path.stem}")
def test_mm_dpctl_prints_what_the_real_tool_printed(path: Path) -> None:
    assert dpctl_output(path) == path.with_suffix(".txt").read_text()


def test_golden_files_are_found_for_each_subcommand_of_mm_dpctl() -> None:
    """Without them, the test above would pass by having no cases."""
    assert {path.name.split("-")[0] for path in DPCTL} == {"list", "show", "dump"}
    assert len(DPCTL) >= 40


# ---- midonet-cli, given the same API responses as the genuine tool

CLI = GOLDEN / "cli"
COMMANDS = sorted(path for path in CLI.glob("*.cmd"))


def fetch(path: str) -> Any:
    """Return the API's response that the real tool was given, or None."""
    file = CLI / "rest" / f"{path.replace('/', '__')}.json"
    return json.loads(file.read_text()) if file.exists() else None


FIELDS_SINCE_5X = ("containerLimit", "rtrPortVni", "offRampVxlan")


def fetch_old(path: str) -> Any:
    """Fetch a body without the fields that midonet-cli 2015.06 does not know."""
    body = fetch(path)
    if not isinstance(body, list):
        return body
    return [{name: value for name, value in row.items() if name not in FIELDS_SINCE_5X} for row in body]


def cli_output(command: str, generation: str) -> str:
    """Return the output of the stand-in midonet-cli, including a final error."""
    return "".join(f"{line}\n" for line, _failed in midonet_cli.lines(command, generation, fetch if generation == "v5" else fetch_old))


@pytest.mark.parametrize("path", COMMANDS, ids=lambda path: path.stem)
def test_midonet_cli_prints_what_the_real_tool_of_5x_printed(path: Path) -> None:
    assert cli_output(path.read_text(), "v5") == path.with_suffix(".txt").read_text()


@pytest.mark.parametrize("path", sorted((CLI / "cli-2015.06").glob("*.txt")), ids=lambda path: path.stem)
def test_midonet_cli_prints_what_the_real_tool_of_2015_06_printed(path: Path) -> None:
    assert cli_output((CLI / f"{path.stem}.cmd").read_text(), "legacy") == path.read_text()


# ---- the others


def test_mm_ctl_lists_hosts_as_in_2015_03() -> None:
    own_id = "2ff0dcf7-7e0c-4b0a-9c6a-0e5e0c0b1a00"
    hosts = [
        {"id": own_id, "name": "gateway1", "alive": True, "addresses": ["10.0.0.1", "fe80:0:0:0:5054:ff:fe00:1", "172.16.0.11"],
         "bindings": [("0df2c21f-6b3a-4f5e-8a1b-1c2d3e4f5000", "eth1")]},
        {"id": "2ff0dcf7-7e0c-4b0a-9c6a-0e5e0c0b1a01", "name": "compute1", "alive": True, "addresses": ["10.0.0.2", "2001:db8:0:0:0:0:0:2"],
         "bindings": [("7c1c9cf5-1f0c-4d4b-8b22-0a5e4c0d0aaa", "tapdfee4a56-e2"),
                      ("7c1c9cf5-1f0c-4d4b-8b22-0a5e4c0d0bbb", "tap19ccc069-f1")]},
        {"id": "2ff0dcf7-7e0c-4b0a-9c6a-0e5e0c0b1a02", "name": "compute2", "alive": False, "addresses": [], "bindings": []},
    ]  # fmt: skip
    assert mm_tools.list_hosts(hosts, own_id) == (GOLDEN / "2015.03" / "mm-ctl-list-hosts.reconstructed.txt").read_text()


def test_mm_trace_prints_a_tracer_as_a_command_line_without_its_unset_fields() -> None:
    tracer = {"level": "debug", "limit": 100, "ip-protocol": 6, "ip-src": "10.0.0.1", "dst-port": 80, "mac-src": None}
    assert mm_tools.tracer(tracer) == "mm-trace --debug --limit 100 --ip-protocol 6 --ip-src 10.0.0.1 --dst-port 80\n"


def test_the_parser_of_mn_conf_reads_back_the_dumped_settings() -> None:
    settings = {"zookeeper.root_key": "/midonet", "agent.datapath.max_flow_count": 20000, "agent.midolman.enable_dashboard": False}
    assert mn_conf.parse(mm_tools.dump(settings)).data == settings


# ---- the API of the default lab

UPSTREAM_ROUTER = "203.0.113.2"
ADVERTISED_NETWORK = "198.51.100.0"


def api_of(topology: dict[str, Any]) -> Callable[[str], Any]:
    """Return a function that fetches a path from the lab's API, using midonet-cli's media type for ports."""
    api = rest.Api(topology["generation"], nsdb_objects.of(topology, RunningAgents()))

    def get(path: str) -> Any:
        collection = "" if path.startswith("ports/") else "collection."
        accept = f"application/vnd.org.midonet.{collection}Port-v2+json, */*;q=0.1" if topology["generation"] == "legacy" else "*/*"
        status, _media, text = api.respond(path, accept)
        return json.loads(text) if status == 200 else None

    return get


@pytest.mark.parametrize("generation", ["legacy", "v5"])
def test_midonet_cli_lists_the_hosts_ports_and_bindings_of_the_lab(generation: str) -> None:
    fleet = load("default", generation)
    get = api_of(fleet.topology())
    agents = ["gw1", "gw2", "compute1", "compute2", "compute3", "compute4"]
    gateway = fleet.hosts["gw1"]

    def cli(command: str) -> list[str]:
        return list(midonet_cli.respond(command.split(), generation, get))

    # Lines have the form "host ID name NAME ...".
    [zone_id] = [line.split()[1] for line in cli("list tunnel-zone")]
    assert [line.split()[3] for line in cli("list host")] == agents
    assert len(cli(f"tunnel-zone {zone_id} list member")) == len(agents)
    assert len(cli("list router")) == 2  # the provider's and the tenant's
    assert len(cli(f"router {fleet.router_id} list port")) == 3  # two uplinks, and the link to the tenant's router
    assert len(cli("list port")) == 12  # two uplinks, four VMs, and three links between devices
    assert cli(f"host {gateway.host_id} list binding") == [f"host {gateway.host_id} interface eth2 port {gateway.port_id('uplink')}"]


@pytest.mark.parametrize("generation", ["legacy", "v5"])
def test_the_api_serves_no_unknown_path(generation: str) -> None:
    assert api_of(load("default", generation).topology())("nonsense") is None


@pytest.mark.parametrize("generation", ["legacy", "v5"])
def test_the_api_lists_the_route_that_a_gateway_learned(generation: str) -> None:
    fleet = load("default", generation)
    static, learned, *_others = api_of(fleet.topology())(f"routers/{fleet.router_id}/routes")
    assert (static["dstNetworkAddr"], static["nextHopGateway"], static["learned"]) == ("203.0.113.31", None, False)
    assert (learned["dstNetworkAddr"], learned["nextHopGateway"], learned["learned"]) == ("0.0.0.0", UPSTREAM_ROUTER, True)


def test_the_api_of_5x_lists_bgp_peers_and_networks_under_the_router() -> None:
    fleet = load("default", "v5")
    get = api_of(fleet.topology())
    assert [peer["address"] for peer in get(f"routers/{fleet.router_id}/bgp_peers")] == [UPSTREAM_ROUTER]
    assert [network["subnetAddress"] for network in get(f"routers/{fleet.router_id}/bgp_networks")] == [ADVERTISED_NETWORK]


def test_the_api_of_2015_06_lists_bgp_peers_and_networks_under_the_uplink_port() -> None:
    fleet = load("default", "legacy")
    get = api_of(fleet.topology())
    [bgp] = get(f"ports/{fleet.hosts['gw1'].port_id('uplink')}/bgps")
    assert (bgp["peerAddr"], bgp["status"]) == (UPSTREAM_ROUTER, f"BGP neighbor is {UPSTREAM_ROUTER}")
    assert [route["nwPrefix"] for route in get(f"bgps/{bgp['id']}/ad_routes")] == [ADVERTISED_NETWORK]


def test_the_api_shows_the_current_binding_of_a_moved_an_unbound_and_a_new_port() -> None:
    fleet = load("default")
    topology = fleet.topology()
    moved, unbound = fleet.hosts["compute1"].port_id("vm0"), fleet.hosts["compute2"].port_id("vm0")
    topology["bindings"] = [row for row in topology["bindings"] if row["port"] not in (moved, unbound)]
    topology["bindings"].append({"port": moved, "host_id": HOST_WITH_INACTIVE_PORTS, "interface": "tapmoved"})
    topology["bindings"].append({"port": "new", "host_id": "here", "interface": "tapnew"})
    ports = {port["id"]: port for port in api_of(topology)("ports")}
    assert ports[moved].items() >= {"hostId": HOST_WITH_INACTIVE_PORTS, "interfaceName": "tapmoved", "active": False}.items()
    assert ports[unbound].items() >= {"hostId": None, "interfaceName": None, "active": False}.items()
    assert ports["new"].items() >= {"hostId": "here", "interfaceName": "tapnew", "active": True}.items()


def test_in_2015_06_both_hosts_list_a_binding_that_has_moved() -> None:
    fleet = load("default", "legacy")
    topology, old_host, new_host = fleet.topology(), fleet.hosts["compute1"], fleet.hosts["compute2"]
    port = old_host.port_id("vm0")
    [binding] = [row for row in topology["bindings"] if row["port"] == port]
    topology["left_behind"] = [dict(binding)]
    binding["host_id"] = new_host.host_id
    get = api_of(topology)
    assert get(f"ports/{port}")["hostId"] == new_host.host_id
    for host in (old_host, new_host):
        assert port in [listed["portId"] for listed in get(f"hosts/{host.host_id}/ports")]


# ---- parsing Open vSwitch 3.1 output recorded in the lab

OVS_FLOWS = """\
flow-dump from the main thread:
tunnel(tun_id=0x1a15,src=172.16.2.43,dst=172.16.1.41,flags(-df-csum+key)),recirc_id(0),in_port(vxlan_sys_6677),packet_type(ns=0,id=0),\
eth(src=fa:16:3e:00:00:2b,dst=33:33:00:00:00:16),eth_type(0x86dd),ipv6(src=::,dst=ff02::16,proto=58,frag=no), packets:1, bytes:90, \
used:13.852s, actions:tapedc185e2-34
tunnel(tun_id=0x1a15,src=172.16.2.43,dst=172.16.1.41,flags(-df-csum+key)),recirc_id(0),in_port(vxlan_sys_6677),packet_type(ns=0,id=0),\
eth(src=fa:16:3e:00:00:2b,dst=fa:16:3e:00:00:29),eth_type(0x0800),ipv4(src=10.0.0.43,dst=10.0.0.41,proto=6,frag=no),\
tcp(src=5000,dst=40000), packets:7, bytes:700, used:2.771s, flags:SFP., actions:tapedc185e2-34
tunnel(tun_id=0x1a15,src=172.16.2.43,dst=172.16.1.41,flags(-df-csum+key)),recirc_id(0),in_port(vxlan_sys_6677),packet_type(ns=0,id=0),\
eth(src=fa:16:3e:00:00:2b,dst=fa:16:3e:00:00:29),eth_type(0x0800),ipv4(src=10.0.0.43,dst=10.0.0.41,proto=6,frag=no),\
tcp(src=5000,dst=40001), packets:2, bytes:196, used:0.500s, flags:S., actions:tapedc185e2-34
recirc_id(0),in_port(tapedc185e2-34),packet_type(ns=0,id=0),eth(src=fa:16:3e:00:00:29,dst=fa:16:3e:00:00:2a),eth_type(0x0800),\
ipv4(src=10.0.0.41,dst=10.0.0.42,proto=1,tos=0/0x3,frag=no), packets:0, bytes:0, used:never, actions:tnl_push(tnl_port(vxlan_sys_6677),\
header(size=50,type=4,eth(dst=02:6d:01:00:00:2a,src=02:6d:01:00:00:29,dl_type=0x0800),ipv4(src=172.16.1.41,dst=172.16.1.42,proto=17,\
tos=0,ttl=64,frag=0x4000),udp(src=0,dst=6677,csum=0x0),vxlan(flags=0x8000000,vni=0x1a15)),out_port(br-eth1)),eth1
"""
OVS_RULES = """\
 cookie=0x0, duration=15.593s, table=0, n_packets=12, n_bytes=1008, priority=30,dl_dst=fa:16:3e:00:00:29 \
actions=multipath(symmetric_l3l4,0,modulo_n,1,0,NXM_NX_REG0[0]),output:"tapedc185e2-34"
 cookie=0x0, duration=15.592s, table=0, n_packets=4, n_bytes=336, priority=5,dl_dst=fa:16:3e:00:00:2a \
actions=multipath(symmetric_l3l4,0,modulo_n,1,0,NXM_NX_REG0[0]),load:0xac10012a->NXM_NX_TUN_IPV4_DST[],output:tnvxlan-overlay
 cookie=0x0, duration=15.590s, table=0, n_packets=11, n_bytes=782, priority=1,dl_dst=01:00:00:00:00:00/01:00:00:00:00:00 \
actions=output:"tapedc185e2-34",load:0xac10011f->NXM_NX_TUN_IPV4_DST[],output:tnvxlan-overlay
"""


@pytest.fixture
def tool_output(monkeypatch: pytest.MonkeyPatch) -> dict[str, str]:
    """Return an empty mapping, in which a test sets what each Open vSwitch tool prints."""
    outputs: dict[str, str] = {}
    monkeypatch.setattr(openvswitch, "_output", lambda *command: outputs.get(command[0], ""))
    return outputs


def test_open_vswitch_flows_that_differ_only_in_tcp_ports_are_added_up(tool_output: dict[str, str]) -> None:
    tool_output["ovs-appctl"] = OVS_FLOWS
    tcp = ("fa:16:3e:00:00:2b", "fa:16:3e:00:00:29", "10.0.0.43", "10.0.0.41", 6)
    icmp = ("fa:16:3e:00:00:29", "fa:16:3e:00:00:2a", "10.0.0.41", "10.0.0.42", 1)
    packets, frame_bytes, least_idle_s = 7 + 2, 700 + 196, 0.5  # of the two TCP flows; the IPv6 flow is left out
    assert openvswitch.flows() == {"tnvxlan-overlay": {tcp: [packets, frame_bytes, least_idle_s]}, "tapedc185e2-34": {icmp: [0, 0, 0.0]}}


def test_open_vswitch_rules_give_the_port_and_tunnel_peer_of_each_unicast_mac(tool_output: dict[str, str]) -> None:
    """0xac10012a is 172.16.1.42. The third rule is for multicast."""
    tool_output["ovs-ofctl"] = OVS_RULES
    assert openvswitch.places() == {"fa:16:3e:00:00:29": ("tapedc185e2-34", None), "fa:16:3e:00:00:2a": ("tnvxlan-overlay", "172.16.1.42")}


def test_the_counters_of_an_open_vswitch_port_are_parsed(tool_output: dict[str, str]) -> None:
    tool_output["ovs-vsctl"] = "{rx_bytes=2746, rx_packets=33, tx_bytes=17644, tx_packets=122}\n"
    assert openvswitch.statistics("tnvxlan-overlay") == {"rx_bytes": 2746, "rx_packets": 33, "tx_bytes": 17644, "tx_packets": 122}


def test_the_hits_and_misses_of_open_vswitch_are_parsed(tool_output: dict[str, str]) -> None:
    tool_output["ovs-appctl"] = "netdev@ovs-netdev:\n  lookups: hit:291 missed:78 lost:0\n  flows: 76\n"
    assert openvswitch.lookups() == (291, 78)


def test_only_the_ports_of_the_overlay_bridge_get_numbers(tool_output: dict[str, str]) -> None:
    all_interfaces = 'name,ofport\nbr-eth1,65534\n"tapedc185e2-34",1\neth1,1\ntnvxlan-overlay,1000\nbr-overlay,65534\n'
    ports_of_overlay = "tapedc185e2-34\ntnvxlan-overlay\n"
    tool_output["ovs-vsctl"] = all_interfaces + ports_of_overlay
    assert openvswitch.numbers() == {"tapedc185e2-34": 1, "tnvxlan-overlay": 1000}


def test_an_open_vswitch_that_prints_nothing_has_no_flows_ports_or_counts(tool_output: dict[str, str]) -> None:
    assert openvswitch.flows() == {}
    assert openvswitch.places() == {}
    assert openvswitch.statistics("tnvxlan-overlay") == {}
    assert openvswitch.lookups() == (0, 0)
    assert openvswitch.numbers() == {}
