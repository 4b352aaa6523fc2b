# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test on generated fleets that a cause is found through any of its possible effects."""

from __future__ import annotations

import random
import sys
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis

sys.path.insert(0, str(Path(__file__).resolve().parents[4] / "testbed"))
from simulator import inject, layout
from simulator.simulate import fleet_state
from simulator.write import write

Changes = list[dict[str, Any]]


def to(path: str, value: object, host: str = "A") -> Changes:
    return [{"host": host, "set": path, "to": value}]


def edit(command_id: str, old: str, new: str, host: str = "A") -> Changes:
    return [{"host": host, "item": command_id, "regex": [(old, new)]}]


def restarts(code: int, host: str = "A") -> Changes:
    return to("agent.restarts", [(ago, code) for ago in (900, 600, 300, 120, 4)], host) + to("agent.uptime_s", 3, host)


LOSSY = to("lossy", True)
HOLD_TIMER = to("speakers.0.peers.0.answers", False) + edit("bgp.neighbours", " +FAILED", " lladdr 52:54:fd:00:00:00 REACHABLE")
SLOW = to("zookeeper.latency_ms", (0, 900, 31000)) + restarts(29, "compute01")
UNREACHED = to("filtered_ports", [2181, 9042])
STOPPED = to("zookeeper.running", False)
HEAP_DUMP = edit("agent.files", r"\Z", "1795317000 2100000000 600 cassandra /var/lib/cassandra/java_1794917247.hprof\n")
CUT_OFF = [
    change
    for host, others in (("cas1", "[12]"), ("cas2", "0"), ("cas3", "0"))
    for change in edit("cassandra.nodetool_status", rf"UN(  172.16.{others})", r"DN\1", host)
]
OWN_SCHEMA = [
    change
    for host in ("cas1", "cas2", "cas3")
    for change in edit("cassandra.nodetool_details", r"0\.12, ", "0.12]\n\t\t86afa796-d883-3932-aa73-6b017cef0d19: [", host)
]
PREFIX_LIMIT = edit("bgp.summary", " 2$", " Idle (PfxCt)") + edit("bgp.sessions", "Established.*", "Idle")
NO_GRE: Changes = [
    {"host": "A", "tunnels": "gre"},
    {"host": "A", "packet_filter": {"text": "-A INPUT -p gre -j DROP", "stops": "drop", "protocol": "gre"}},
    *to("tunnel_rx.more_packets", 0),
]
BUS_ERROR = to("machine.kernel_log", [(90, "ixgbe 0000:04:00.1: PCIe Bus Error: severity=Uncorrected (Fatal), type=Transaction Layer")])
NO_GOSSIP = [
    {"host": "A", "packet_filter": {"text": "-A INPUT -p tcp --dport 7000 -j DROP", "stops": "drop", "protocol": "tcp", "port": 7000}}
]
SHAPED = ("underlay.ip_link", r"(eth1: .*qdisc )\S+", r"\1netem")


def only_cause(host: str, changes: Changes, path: Path) -> dict[str, Any]:
    fleet = layout.build(14, "v5", 1)
    for change in changes:
        inject.apply(fleet, change, {**fleet.hosts, "A": fleet.hosts[host]}, random.Random(1))
    write(fleet_state(fleet), path / "record")
    [cause] = Analysis.open(path / "record").diagnosis["causes"]
    assert host in cause["description"]
    assert cause["certainty"] != "possible"
    return dict(cause)


@pytest.mark.sweep
@pytest.mark.parametrize(
    ("host", "changes", "title"),
    [
        ("compute02", to("machine.steal", 0.6) + restarts(29), "steal"),
        ("compute02", to("links.underlay.more_missed", 9000) + LOSSY + restarts(29), "missed 9000"),
        ("compute02", restarts(139), "signal 11"),
        ("compute02", [{"host": "A", "loss_to": 0.4}, *LOSSY], "were lost"),
        ("compute02", to("routes.0.via", "172.16.1.254"), "via 172.16.1.254"),
        ("compute02", edit(*SHAPED) + LOSSY, "were lost"),
        ("gw1", to("machine.available_ratio", 0.004) + HOLD_TIMER, "memory"),
        ("gw1", to("links.uplink.rx.more_errors", 600) + HOLD_TIMER, "600 receive"),
        ("gw1", HOLD_TIMER + edit("bgp.*", "Hold Timer Expired", "UPDATE Message Error/Malformed AS_PATH"), "Malformed AS_PATH"),
        ("cas1", [{"host": "A", "append": "routes", "value": {"destination": "172.16.2.0/24", "type": "blackhole"}}], "blackhole"),
        ("cas1", to("machine.available_ratio", 0.004) + edit("cassandra.native_handshake", "(?s).+", "") + UNREACHED, "memory"),
        ("gw1", to("filesystems./.used_ratio", 1.0) + to("speakers.0.daemon", False), "100% full"),
        ("gw1", NO_GRE, "the firewall drops gre"),
        ("gw1", BUS_ERROR + to("links.underlay.carrier", False), "PCIe"),
        ("api1", [{"host": "A", "loss_to": 0.3}], "were lost"),
        ("api1", to("api.accepts_login", False) + to("api.log", [(5, "ERROR", "auth", "PKIX path validation failed")]), "PKIX"),
        ("zk1", UNREACHED, "zk1 is unreachable"),
        ("zk1", edit("zookeeper.mntr", r"(open_file.*\t).*", r"\g<1>4095") + UNREACHED, "4095 open files"),
        ("zk1", to("machine.iowait", 0.7) + SLOW, "I/O wait"),
        ("zk1", to("links.underlay.addresses", ["$A.address/16"]), "netmask"),
        ("zk1", to("machine.kernel_log", [(9000, "EXT4-fs (sdc1): Remounting filesystem read-only")]) + STOPPED, "read-only"),
        ("cas1", to("routes", []), "no default route"),
        ("cas1", to("clock.skew_s", 47.5) + to("clock.synced", False), "time sources"),
        ("cas1", to("clock.skew_s", 47.5), "the clock is 47."),
        ("gw1", to("agent.restarts", [(700, 29), (420, 29), (185, 29)]) + to("agent.uptime_s", 180), "restarted 3 times"),
        ("gw1", PREFIX_LIMIT + edit("bgp.neighbours", "^203.*", ""), "prefix limit"),
        ("zk1", edit("zookeeper.config", "^server.*", "") + edit("zookeeper.*", "follower", "standalone"), "standalone"),
        ("cas1", to("cassandra.running", False) + HEAP_DUMP, "heap dump"),
        ("cas1", CUT_OFF + to("cassandra.log", [(9, "ERROR", "A.java (line 1)", "SSL handshake error")]), "SSL handshake"),
        ("cas1", CUT_OFF + NO_GOSSIP, "the firewall drops tcp/7000"),
        ("cas1", OWN_SCHEMA + to("cassandra.log", [(9, "WARN", "A.java (line 1)", "UnknownColumnFamilyException reading")]), "schema"),
    ],
)
def test_the_cause_stands_alone(host: str, changes: Changes, title: str, tmp_path: Path) -> None:
    assert title in only_cause(host, changes, tmp_path)["description"]
