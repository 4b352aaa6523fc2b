# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A healthy 5.x fleet with short names and round numbers, for tests that change one line of a host's output.

Every host is 10.0.0.N on eth0, and agents have their tunnels at 172.16.0.N on eth1. To see what a host prints:

    PYTHONPATH=.build:testbed .venv/bin/python -m simulator.healthy c1 underlay.ip_link
"""

from __future__ import annotations

import sys
from functools import cache
from typing import Any

from simulator import layout, model, simulate, write

ZONE = "a1c9c3f5-1f0c-4d4b-8b22-0a5e4c0d0001"
ROUTER = "5a7d6f1e-33c2-4d0e-90a2-17d1e0000001"
BRIDGE = "6b1d2c3e-44d3-4e1f-91b3-28e2f0000001"
AGENTS = ("c1", "c2", "c3", "g1", "g2")
NAMES = (*AGENTS, "z1", "z2", "z3", "k1", "k2", "a1")
_GROUPS = {"c": "compute", "g": "gateway", "z": "zookeeper", "k": "cassandra", "a": "api"}
_ACCEPTED = (
    "-m state --state RELATED,ESTABLISHED",
    "-i lo",
    "-p icmp",
    "-p tcp -m tcp --dport 22",
    "-s 10.0.0.0/24 -p tcp -m multiport --dports 2181,2888,3888,9042,8181",
    "-p tcp -m tcp --dport 8181",
    "-s 172.16.0.0/24 -p udp -m udp --dport 6677",
)

Evidence = dict[tuple[str, int], write.Output]


def evidence(name: str, tries_nsdb: bool = True) -> Evidence:
    """Return a host's outputs by (command ID, round), in a dictionary that the caller may change.

    Without `tries_nsdb`, the topology comes from the API.
    """
    return {(output.command_id, output.round): output for outputs in _host_outputs(tries_nsdb)[name] for output in outputs}


def host(name: str) -> dict[str, Any]:
    """Return a host's entry in the record, as `facts.build` takes it."""
    number = 11 + NAMES.index(name)
    clock = {"skew_s": 0.01 + number / 10000, "skew_error_s": 0.002}
    return {"name": name, "groups": [_GROUPS[name[0]]], "state": "complete", "reason": "", "address": f"10.0.0.{number}", "clock": clock}


def fleet() -> dict[str, Evidence]:
    """Return the evidence of every host."""
    return {name: evidence(name) for name in NAMES}


@cache
def _host_outputs(tries_nsdb: bool) -> dict[str, tuple[list[write.Output], list[write.Output]]]:
    built = model.Fleet(1, "v5", router_id=ROUTER, tenant_router_id=f"{ROUTER[:-1]}2", tenant_port_id=f"{ROUTER[:-1]}3")
    built.racks[0] = model.Rack(0, "10.0.0.0/24", "10.0.0.1", layout.mac(0xFE, 0))
    for number, name in enumerate(NAMES):
        one = built.hosts[name] = layout.new_host(built, name, (_GROUPS[name[0]],), number)
        _set_host(one, 11 + number)
        if one.agent:
            _set_agent(one, 11 + number)
    layout.add_services(built)
    layout.add_tenant(built)
    layout.add_old_logs(built)
    built.bridge_id = BRIDGE
    built.zones.append(model.Zone(ZONE, "tz1", "vxlan", [(one.agent.host_id, one.address) for one in built.agents]))
    for one in built.hosts.values():
        for peer in built.of("zookeeper") + (built.agents if one.agent else []):
            if peer is not one:
                one.neighbours[peer.address] = (peer.underlay, peer.links[peer.underlay].mac, "STALE")
        if one.zookeeper:
            one.zookeeper.latency_ms = (0, 1, 120)
    fleet_state = simulate.fleet_state(built)
    fleet_state.leader = "z2"
    for one in built.agents:
        peers = [peer.address for peer in built.agents if peer is not one]
        one.conversations = [model.Conversation(peer, sent, 300, 300, 1400) for peer in peers for sent in (True, False)]
    return dict(write.host_outputs(fleet_state, tries_nsdb=tries_nsdb))


def _counters(packets: int) -> model.Counters:
    """Return counters that double between the two samples."""
    return model.Counters(packets, more_packets=packets, size=100)


def _set_host(one: model.Host, number: int) -> None:
    one.management, one.uptime_s = one.address, 864_000
    if one.agent:
        one.address = f"172.16.0.{number}"
    else:
        one.underlay = "eth0"
        del one.links["eth1"]
    for index, (name, addresses) in enumerate({"eth0": [f"{one.management}/24"], "eth1": [f"{one.address}/24"], "eth2": []}.items(), 2):
        if name in one.links:
            one.links[name] = model.Link(name, layout.mac(0, index << 8 | number), addresses, rx=_counters(9000), tx=_counters(8000))
    if "eth2" in one.links:
        one.links["eth2"].rx.size = 900  # downloads come in by the uplink
    one.routes = [model.Route("default", "10.0.0.1", "eth0")]
    one.firewall = model.Firewall(True, "DROP", [model.Rule(f"-A INPUT {rule} -j ACCEPT", 10) for rule in _ACCEPTED])
    one.machine = model.Machine(processors=2, memory_kb=16_000_000, available_ratio=9 / 16, tracked_limit=65536)
    one.security = model.Security("permissive", profiles=[("libvirt-2f1e", "enforce")])
    one.clock.offset_s, one.clock.skew_s = -0.000123456, 0.01
    one.kernel.release = "4.15.0-142-generic"


def _set_agent(one: model.Host, number: int) -> None:
    port = f"{number}f2c21f-6b3a-4f5e-8a1b-1c2d3e4f5000"
    one.agent = model.Agent(f"2ff0dcf7-7e0c-4b0a-9c6a-0e5e0c0b1a{number}", uptime_s=7200)
    one.datapath = model.Datapath(index=7, flows=50, hits=50_000, misses=1500, more_hits=50_000, more_misses=1500)
    one.tunnel_rx, one.tunnel_tx = _counters(1000), _counters(2000)
    if one.vms:
        one.vms = [model.Vm(port, f"tap{port[:11]}", rx=_counters(1000), tx=_counters(2000))]
    else:
        peer = model.Peer("203.0.113.1", 64512, 64512, "02:cc:cc:00:00:01", uptime_s=6933)
        name = f"bgp-{port[:7]}"
        one.speakers = [
            model.Speaker(name, f"{name}_m", f"203.0.113.{number}/24", 64513, port, "eth2", ["198.51.100.0/24"], [peer], vty=2606)
        ]


if __name__ == "__main__":
    print(
        *(
            f"--- round {number}\n{output.stdout}"
            for (command_id, number), output in evidence(sys.argv[1]).items()
            if command_id == sys.argv[2]
        ),
        sep="",
    )
