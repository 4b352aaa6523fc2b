# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The lab's stand-ins reproduce the output of MidoNet's own programs byte for byte."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.agent import mn_conf
from formats import midonet_cli, mm_dpctl, mm_tools, rest
from lab.fleet import load
from standin import nsdb_objects, openvswitch

ROOT = Path(__file__).resolve().parents[3]
GOLDEN = ROOT / "tests" / "golden" / "data"
GENERATIONS = {"2015.06": "a", "v5": "b"}
DPCTL = [path for generation in GENERATIONS for path in sorted((GOLDEN / generation).glob("*-[0-9]*.json"))]


def printed(path: Path) -> str:
    truth = json.loads(path.read_text())
    what, generation = path.name.split("-")[0], GENERATIONS[path.parent.name]
    printer = getattr(mm_dpctl, f"{what}_{generation}")
    return str(printer({"list": truth.get("datapaths"), "show": truth, "dump": truth.get("flows")}[what]))


@pytest.mark.parametrize("path", DPCTL, ids=lambda path: f"{path.parent.name}/{path.stem}")
def test_mm_dpctl(path: Path) -> None:
    assert printed(path) == path.with_suffix(".txt").read_text()


def test_there_is_genuine_text_to_compare_with() -> None:
    assert {path.name.split("-")[0] for path in DPCTL} == {"list", "show", "dump"}
    assert len(DPCTL) >= 40


# ---- midonet-cli, given the same API responses as the genuine tool

CLI = GOLDEN / "cli"
COMMANDS = sorted(path for path in CLI.glob("*.cmd"))


def fetch(path: str) -> Any:
    file = CLI / "rest" / f"{path.replace('/', '__')}.json"
    return json.loads(file.read_text()) if file.exists() else None


NEWER = ("containerLimit", "rtrPortVni", "offRampVxlan")


def fetch_old(path: str) -> Any:
    """Fetch a body without the fields that midonet-cli 2015.06 does not know."""
    body = fetch(path)
    return [{name: value for name, value in one.items() if name not in NEWER} for one in body] if isinstance(body, list) else body


def cli_output(command: str, generation: str) -> str:
    """Return the output of the stand-in midonet-cli, including a final error."""
    return "".join(f"{line}\n" for line, _failed in midonet_cli.lines(command, generation, fetch if generation == "v5" else fetch_old))


@pytest.mark.parametrize("path", COMMANDS, ids=lambda path: path.stem)
def test_midonet_cli(path: Path) -> None:
    assert cli_output(path.read_text(), "v5") == path.with_suffix(".txt").read_text()


@pytest.mark.parametrize("path", sorted((CLI / "cli-2015.06").glob("*.txt")), ids=lambda path: path.stem)
def test_midonet_cli_of_2015(path: Path) -> None:
    assert cli_output((CLI / f"{path.stem}.cmd").read_text(), "legacy") == path.read_text()


# ---- the others


def test_mm_ctl_lists_hosts() -> None:
    first = "2ff0dcf7-7e0c-4b0a-9c6a-0e5e0c0b1a00"
    hosts = [
        {"id": first, "name": "gateway1", "alive": True, "addresses": ["10.0.0.1", "fe80:0:0:0:5054:ff:fe00:1", "172.16.0.11"],
         "bindings": [("0df2c21f-6b3a-4f5e-8a1b-1c2d3e4f5000", "eth1")]},
        {"id": "2ff0dcf7-7e0c-4b0a-9c6a-0e5e0c0b1a01", "name": "compute1", "alive": True, "addresses": ["10.0.0.2", "2001:db8:0:0:0:0:0:2"],
         "bindings": [("7c1c9cf5-1f0c-4d4b-8b22-0a5e4c0d0aaa", "tapdfee4a56-e2"),
                      ("7c1c9cf5-1f0c-4d4b-8b22-0a5e4c0d0bbb", "tap19ccc069-f1")]},
        {"id": "2ff0dcf7-7e0c-4b0a-9c6a-0e5e0c0b1a02", "name": "compute2", "alive": False, "addresses": [], "bindings": []},
    ]  # fmt: skip
    assert mm_tools.list_hosts(hosts, first) == (GOLDEN / "2015.03" / "mm-ctl-list-hosts.reconstructed.txt").read_text()


def test_mm_trace_and_mn_conf_print_what_the_parsers_read() -> None:
    entry = {"level": "debug", "limit": 100, "ip-protocol": 6, "ip-src": "10.0.0.1", "dst-port": 80, "mac-src": None}
    assert mm_tools.tracer(entry) == "mm-trace --debug --limit 100 --ip-protocol 6 --ip-src 10.0.0.1 --dst-port 80\n"
    flat = {"zookeeper.root_key": "/midonet", "agent.datapath.max_flow_count": 20000, "agent.midolman.enable_dashboard": False}
    assert mn_conf.parse(mm_tools.dump(flat)).data == flat


class State:
    """A fake state for nsdb_objects.of, in which every agent is alive."""

    def alive(self, host_id: str) -> bool:
        return True

    def active(self, host_id: str, port: str) -> bool:
        return host_id != "elsewhere"

    def interfaces(self, host_id: str) -> list[Any]:
        return [{"hostId": host_id, "name": "eth1", "addresses": ["172.16.1.41"], "status": 3}]

    def mac_table(self, bridge: str) -> list[str]:
        return []

    def bgp_status(self, host_id: str, port: str) -> str:
        return "BGP neighbor is 203.0.113.2"

    def learned(self, host_id: str, port: str) -> list[list[str]]:
        return [["0.0.0.0/0", "203.0.113.2"]]


def served(topology: dict[str, Any]) -> Any:
    """Return a function that fetches a path from the lab's API, using midonet-cli's media type for ports."""
    api = rest.Api(topology["generation"], nsdb_objects.of(topology, State()))

    def get(path: str) -> Any:
        many = "" if path.startswith("ports/") else "collection."
        ports = f"application/vnd.org.midonet.{many}Port-v2+json" if topology["generation"] == "legacy" else "*/*"
        status, _media, text = api.respond(path, f"{ports}, */*;q=0.1" if topology["generation"] == "legacy" else ports)
        return json.loads(text) if status == 200 else None

    return get


@pytest.mark.parametrize("generation", ["legacy", "v5"])
def test_the_command_line_reads_what_the_api_serves(generation: str) -> None:
    fleet = load("default", generation)
    fetch = served(fleet.topology())

    def query(command: str) -> list[str]:
        return list(midonet_cli.respond(command.split(), generation, fetch))

    assert [line.split()[3] for line in query("list host")] == ["gw1", "gw2", "compute1", "compute2", "compute3", "compute4"]
    (zone,) = query("list tunnel-zone")
    assert len(query(f"tunnel-zone {zone.split()[1]} list member")) == 6
    router, _tenant_router = query("list router")
    assert len(query(f"router {router.split()[1]} list port")) == 3
    gateway = fleet.hosts["gw1"]
    assert query(f"host {gateway.host_id} list binding") == [f"host {gateway.host_id} interface eth2 port {gateway.port_id('uplink')}"]
    assert len(query("list port")) == 12
    assert fetch("nonsense") is None


@pytest.mark.parametrize("generation", ["legacy", "v5"])
def test_the_api_knows_peers_networks_and_learnt_routes(generation: str) -> None:
    fleet = load("default", generation)
    fetch, uplink = served(fleet.topology()), fleet.hosts["gw1"].port_id("uplink")
    routes = [(one["dstNetworkAddr"], one["nextHopGateway"], one["learned"]) for one in fetch(f"routers/{fleet.router_id}/routes")]
    assert routes[:2] == [("203.0.113.31", None, False), ("0.0.0.0", "203.0.113.2", True)]
    if generation == "v5":
        assert [one["address"] for one in fetch(f"routers/{fleet.router_id}/bgp_peers")] == ["203.0.113.2"]
        assert [one["subnetAddress"] for one in fetch(f"routers/{fleet.router_id}/bgp_networks")] == ["198.51.100.0"]
        return
    [bgp] = fetch(f"ports/{uplink}/bgps")
    assert (bgp["peerAddr"], bgp["status"]) == ("203.0.113.2", "BGP neighbor is 203.0.113.2")
    assert [one["nwPrefix"] for one in fetch(f"bgps/{bgp['id']}/ad_routes")] == ["198.51.100.0"]


def test_the_api_shows_a_port_where_it_is_bound_now() -> None:
    fleet = load("default")
    topology = fleet.topology()
    moved, gone = fleet.hosts["compute1"].port_id("vm0"), fleet.hosts["compute2"].port_id("vm0")
    topology["bindings"] = [row for row in topology["bindings"] if row["port"] not in (moved, gone)]
    topology["bindings"].append({"port": moved, "host_id": "elsewhere", "interface": "tapmoved"})
    topology["bindings"].append({"port": "new", "host_id": "here", "interface": "tapnew"})
    ports = {one["id"]: (one["hostId"], one["interfaceName"], one["active"]) for one in served(topology)("ports")}
    assert ports[moved] == ("elsewhere", "tapmoved", False)
    assert ports[gone] == (None, None, False)
    assert ports["new"] == ("here", "tapnew", True)


def test_up_to_2015_06_the_host_before_keeps_a_binding_that_moved() -> None:
    fleet = load("default", "legacy")
    topology, before, now = fleet.topology(), fleet.hosts["compute1"], fleet.hosts["compute2"]
    port = before.port_id("vm0")
    [row] = [row for row in topology["bindings"] if row["port"] == port]
    topology["left_behind"] = [dict(row)]
    row["host_id"] = now.host_id
    fetch = served(topology)
    assert fetch(f"ports/{port}")["hostId"] == now.host_id
    assert [port in [one["portId"] for one in fetch(f"hosts/{host.host_id}/ports")] for host in (before, now)] == [True, True]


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
def vswitch(monkeypatch: pytest.MonkeyPatch) -> dict[str, str]:
    """Fake the output of each Open vSwitch tool."""
    told: dict[str, str] = {}
    monkeypatch.setattr(openvswitch, "_output", lambda *command: told.get(command[0], ""))
    return told


def test_flows_of_open_vswitch_are_told_apart_by_addresses_and_protocol_and_added_up_over_ports(vswitch: dict[str, str]) -> None:
    vswitch["ovs-appctl"] = OVS_FLOWS
    tcp = ("fa:16:3e:00:00:2b", "fa:16:3e:00:00:29", "10.0.0.43", "10.0.0.41", 6)
    icmp = ("fa:16:3e:00:00:29", "fa:16:3e:00:00:2a", "10.0.0.41", "10.0.0.42", 1)
    assert openvswitch.flows() == {"tnvxlan-overlay": {tcp: [9, 896, 0.5]}, "tapedc185e2-34": {icmp: [0, 0, 0.0]}}


def test_where_open_vswitch_sends_packets(vswitch: dict[str, str]) -> None:
    vswitch["ovs-ofctl"] = OVS_RULES
    assert openvswitch.places() == {"fa:16:3e:00:00:29": ("tapedc185e2-34", None), "fa:16:3e:00:00:2a": ("tnvxlan-overlay", "172.16.1.42")}


def test_counters_of_open_vswitch(vswitch: dict[str, str]) -> None:
    vswitch["ovs-vsctl"] = "{rx_bytes=2746, rx_packets=33, tx_bytes=17644, tx_packets=122}\n"
    assert openvswitch.statistics("tnvxlan-overlay") == {"rx_bytes": 2746, "rx_packets": 33, "tx_bytes": 17644, "tx_packets": 122}
    vswitch["ovs-appctl"] = "netdev@ovs-netdev:\n  lookups: hit:291 missed:78 lost:0\n  flows: 76\n"
    assert openvswitch.lookups() == (291, 78)


def test_ports_of_open_vswitch_are_those_of_the_overlay(vswitch: dict[str, str]) -> None:
    listed = 'name,ofport\nbr-eth1,65534\n"tapedc185e2-34",1\neth1,1\ntnvxlan-overlay,1000\nbr-overlay,65534\n'
    vswitch["ovs-vsctl"] = f"{listed}tapedc185e2-34\ntnvxlan-overlay\n"
    assert openvswitch.numbers() == {"tapedc185e2-34": 1, "tnvxlan-overlay": 1000}


def test_an_open_vswitch_that_does_not_respond(vswitch: dict[str, str]) -> None:
    assert (openvswitch.flows(), openvswitch.places(), openvswitch.statistics("tnvxlan-overlay"), openvswitch.lookups()) == (
        {},
        {},
        {},
        (0, 0),
    )
    assert openvswitch.numbers() == {}
