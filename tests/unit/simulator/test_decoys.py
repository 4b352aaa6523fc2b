# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Every harmless anomaly listed in testbed/simulator/README.md appears in the evidence.

Each numbered entry has a predicate over the hosts' command output. The predicates do not depend on how decoys are injected.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from functools import cache
from itertools import islice
from pathlib import Path

import pytest
from simulator import generate, write
from simulator.model import Generation
from simulator.printers import flows

ROOT = Path(__file__).resolve().parents[3]
HOSTS = 40  # observers need 30
FLOWS = 100  # of each dump
SEEDS = (1, 2, 3, 4)
# Decoys that appear only for some seeds, because their alternatives exclude each other.
BY_THE_SEED = {22, 31}
# Anomalies that every fleet has, even without decoys.
INHERENT = {1, 17}


@dataclass(frozen=True)
class FleetOutput:
    """A fleet's (stdout, stderr, exit code) by host, command and round, and its flow dumps by host."""

    old: bool
    outputs: dict[tuple[str, str, int], tuple[str, str, int | None]]
    dumps: dict[str, str]

    def texts(self, command_id: str, round: int = 1) -> Iterator[str]:
        return (text for (_host, name, number), (text, _error, _code) in self.outputs.items() if (name, number) == (command_id, round))

    def any(self, command_id: str, pattern: str) -> bool:
        return any(re.search(pattern, text, re.MULTILINE) for text in self.texts(command_id))

    def both(self, one: str, other: str) -> Iterator[tuple[str, str]]:
        """Pair the outputs of two commands for each host that ran both."""
        hosts = {host for host, name, _round in self.outputs if name == one}
        return (
            (self.outputs[host, one, 1][0], self.outputs[host, other, 1][0]) for host in sorted(hosts) if (host, other, 1) in self.outputs
        )

    def twice(self, command_id: str) -> Iterator[tuple[str, str]]:
        """Pair each host's outputs of a command from rounds 1 and 2."""
        return ((text, self.outputs[host, name, 2][0]) for (host, name, number), (text, *_rest) in self.outputs.items()
                if name == command_id and number == 1 and (host, name, 2) in self.outputs)  # fmt: skip


@cache
def fleet_output(generation: Generation, seed: int, laid: bool = True) -> FleetOutput:
    fleet_state, _expected = generate.fleet(HOSTS, generation, seed, (), None if laid else ())
    outputs = {
        (host, one.command_id, one.round): (one.stdout, one.stderr, one.exit_code)
        for host, rounds in write.host_outputs(fleet_state)
        for told in rounds
        for one in told
    }
    small = [host for host in fleet_state.fleet.agents if host.datapath and host.datapath.flows < 5000]
    return FleetOutput(generation == "legacy", outputs, {host.name: "".join(islice(flows.dump(host), FLOWS)) for host in small})


def _silent(text: str, name: str) -> bool:
    return re.search(rf"""["']{name}["'].*rxPackets=0, txPackets=0""", text) is not None


def _number(text: str, name: str) -> int:
    found = re.search(rf"{name} *:? *([0-9]+)", text)
    return int(found[1]) if found else -1


def _counters(text: str, link: str) -> list[list[int]]:
    """Return an interface's rows of counters: RX, RX errors, TX and TX errors."""
    part = re.search(rf"^[0-9]+: {link}[:@].*?(?=^[0-9]+: |\Z)", text, re.MULTILINE | re.DOTALL)
    return [[int(word) for word in line.split()] for line in part[0].splitlines() if re.fullmatch(r"[ 0-9]+", line)] if part else []


def _root_namespace(text: str) -> str:
    """Return the output that precedes the sections of other network namespaces."""
    return text.partition("### ")[0]


DECOYS: dict[int, Callable[[FleetOutput], bool]] = {
    # unused tunnel ports with zero counters
    1: lambda one: any(
        (_silent(text, "tngre-overlay") or _silent(text, "tnvxlan-overlay")) and _silent(text, "tnvxlan-vtep") and _silent(text, "midonet")
        for text in one.texts("overlay.datapath")
    ),
    # a host without tunnel traffic
    2: lambda one: any(_silent(text, "tngre-overlay") and _silent(text, "tnvxlan-overlay") for text in one.texts("overlay.datapath")),
    # old packet losses, 17 million misses
    3: lambda one: any(
        0 < _number(before, "Lost") == _number(after, "Lost") and _number(before, "Misses") >= 17_000_000
        for before, after in one.twice("overlay.datapath")
    ),
    # 1.3 million flows, below the agent's own limit
    4: lambda one: any(
        20_000 < _number(table, "Flows") < _number(settings.replace('"=', ":"), "max_flow_count")
        for table, settings in one.both("overlay.datapath", "agent.settings")
    ),
    # a VM that receives only broadcasts, and one that receives nothing
    5: lambda one: (
        one.any("overlay.datapath", r"tap.*rxPackets=0, txPackets=190") and one.any("overlay.datapath", r"tap.*rxPackets=0, txPackets=0,")
    ),
    # NICs that report no speed; a tap that no process has open
    6: lambda one: (
        one.any("underlay.link_settings", r"Speed: Unknown!")
        and one.any("underlay.link_settings", "^driver: virtio_net")
        and one.any("underlay.link_settings", "Duplex: Half")
        and one.any("underlay.ip_link", r"tap\S+: <NO-CARRIER.* state DOWN")
    ),
    # interfaces without carrier, one address on the bridges of all hosts, states that are not known
    7: lambda one: (
        one.any("underlay.ip_link", r"eth3: <NO-CARRIER")
        and sum("192.168.122.1/24" in text for text in one.texts("underlay.ip_addr")) > 1
        and one.any("underlay.ip_link", r"docker0: <NO-CARRIER")
        and one.any("underlay.ip_link", r"tap.* state UNKNOWN")
    ),
    # rising drop counters on an idle interface
    8: lambda one: any(
        before and after[0][3] > before[0][3]
        for before, after in ((_counters(text, "eth4"), _counters(later, "eth4")) for text, later in one.twice("underlay.ip_link"))
    ),
    # a shut-down BGP session, four-byte AS numbers, tables from either daemon
    9: lambda one: (
        one.any("bgp.summary", r"Idle \(Admin\)")
        and one.any("bgp.summary", r"\b4200000777\b")
        and one.any("bgp.summary", "PfxSnt")
        and any(text and "PfxSnt" not in text for text in one.texts("bgp.summary"))
    ),
    # neighbours of every age
    10: lambda one: all(one.any("underlay.ip_neigh", rf" {state} ?$") for state in ("STALE", "DELAY", "PROBE", "PERMANENT", "FAILED")),
    # a lost poll; hosts with another daemon than most
    11: lambda one: (
        one.any("underlay.time_daemon", r"\b367\b") and one.any("underlay.time_daemon", r"^(NTP synchronized| Network time on)")
    ),
    # observers; disallowed four-letter words; an old latency peak
    12: lambda one: (
        one.any("zookeeper.srvr", "^Mode: observer")
        and one.any("zookeeper.ruok", "not in the whitelist")
        and one.any("zookeeper.srvr", "/9183$")
    ),
    # requests that wait for a moment
    13: lambda one: one.any("zookeeper.srvr", r"^Outstanding: [1-9]"),
    # a Cassandra ring with unknown ownership
    14: lambda one: one.any("cassandra.nodetool_status", r"^UN .* \? "),
    # hosts that are gone and still listed
    15: lambda one: one.any("topology.nsdb", '"name":"retired1"'),
    # two virtual ports on one device, an id with a lost digit
    16: lambda one: any(
        len(found := re.findall(r'("host_?[iI]d":"[^"]+","interface_?[nN]ame":"[^"]+")[^}]*"at":\["([^"]+)', text)) > len(dict(found))
        and any(len(port) != 36 for _device, port in found)
        for text in one.texts("topology.nsdb")
    ),
    # files of one generation alone
    17: lambda one: (
        one.any("agent.files", r"/midolman-akka\.conf$") is one.old
        and one.any("agent.files", r"/host_uuid\.properties$") is one.old
        and one.any("agent.files", r"/midonet_host_id\.properties$") is not one.old
    ),
    # an agent whose watchdog is switched off
    18: lambda one: any(
        "Midolman" in processes and "wdog" not in processes and "WATCHDOG_DISABLE" in config
        for processes, config in one.both("agent.processes", "agent.config")
    ),
    # a module that is built in, one without the helpers of the other protocol
    19: lambda one: (
        one.any("underlay.kernel_modules", r"^filename: +\(builtin\)")
        and one.any("underlay.kernel_modules", r"^openvswitch ")
        and any(
            re.search("^openvswitch ", text, re.MULTILINE) and not re.search("^gre ", text, re.MULTILINE)
            for text in one.texts("underlay.kernel_modules")
        )
    ),
    # firewalls that drop only irrelevant traffic or allow only the required traffic; unrelated chains
    20: lambda one: (
        one.any("underlay.firewall", "^:INPUT DROP")
        and one.any("underlay.firewall", r"-s 198\.51\.100\.0/24 -j DROP")
        and one.any("underlay.firewall", "^:DOCKER ")
    ),
    # SELinux without denials for MidoNet; AppArmor in complain mode
    21: lambda one: (
        any("### selinux\n1\n" in text and "avc:" not in text for text in one.texts("underlay.security"))
        and one.any("underlay.security", r'avc: +denied .*comm="logrotate"')
        and one.any("underlay.kernel_log", 'apparmor="ALLOWED"')
        and not one.any("underlay.security", r'comm="(java|bgpd|qemu[^"]*)"')
    ),
    # jumbo frames in the underlay, a standard MTU in the management network
    22: lambda one: (
        one.any("underlay.ip_link", r"eth1: .* mtu (1550|9000) ") and not one.any("underlay.ip_link", r"eth0: .* mtu (1550|9000) ")
    ),
    # a single ping is lost
    23: lambda one: any("60 packets transmitted, 59 received" in text for text in one.texts("underlay.ping", 2)),
    # requests from booting VMs
    24: lambda one: any(
        re.search(r"(0\.0\.0\.0.*255\.255\.255\.255|NetworkSrc=0\.0\.0\.0, NetworkDst=255\.255\.255\.255)", text)
        and "ff02:0:0:0:0:0:0:2" in text
        and ("actions: empty" in text or "Actions: []" in text)
        for text in one.dumps.values()
    ),
    # a standby gateway that receives and sends nothing
    25: lambda one: any(
        before and after[0][1] > before[0][1] and after[2][1] == before[2][1] > 0
        for before, after in ((_counters(text, "eth2"), _counters(later, "eth2")) for text, later in one.twice("underlay.ip_link"))
    ),
    # counters that were reset
    26: lambda one: any(0 <= _number(after, "Hits") < _number(before, "Hits") for before, after in one.twice("overlay.datapath")),
    # other names of one time zone
    27: lambda one: (
        len({text.split()[2] for text in one.texts("underlay.clock")}) > 1
        and len({text.split()[1] for text in one.texts("underlay.clock")}) == 1
    ),
    # the host's own routing daemon
    28: lambda one: (
        any("bgpd --daemon" in text for text in one.texts("agent.processes"))
        and any(":179 " in _root_namespace(text) for text in one.texts("underlay.sockets"))
    ),
    # unrelated namespaces, and the format in which a newer ip lists them
    29: lambda one: one.any("bgp.namespaces", "^(qdhcp|qrouter|vpn)-") and one.any("bgp.namespaces", r"\(id: 0\)$") is not one.old,
    # a tool that is not there, a log that may not be read
    30: lambda one: (
        any(name == "underlay.link_settings" and code == 127 for (_host, name, _round), (_text, _error, code) in one.outputs.items())
        and any("Operation not permitted" in error for (_text, error, _code) in one.outputs.values())
    ),
    31: lambda one: (
        not any(
            re.search(r"^[0-9.]+ to ", text, re.MULTILINE)
            for (_host, name, _round), (text, _error, _code) in one.outputs.items()
            if name == "overlay.datapath"
        )
    ),
    32: lambda one: any(
        " small\n" in text and " 0 received" in text
        for (_host, name, _round), (text, _error, _code) in one.outputs.items()
        if name == "underlay.ping_servers"
    ),
    33: lambda one: any('"ended":"shutdown"' in text for text, _error, _code in one.outputs.values()),
}


def test_every_number_of_the_list_has_a_predicate() -> None:
    assert sorted(DECOYS) == list(range(1, 34))
    page = (ROOT / "testbed" / "simulator" / "README.md").read_text("utf-8")
    assert [int(number) for number in re.findall(r"^\| ([0-9]+) \|", page, re.MULTILINE)] == sorted(DECOYS)


@pytest.mark.sweep
@pytest.mark.parametrize("generation", ["legacy", "v5"])
@pytest.mark.parametrize("number", DECOYS)
def test_the_decoy_is_in_healthy_fleets(number: int, generation: Generation) -> None:
    found = [DECOYS[number](fleet_output(generation, seed)) for seed in SEEDS]
    assert any(found) if number in BY_THE_SEED else all(found), found


@pytest.mark.slow
@pytest.mark.parametrize("generation", ["legacy", "v5"])
def test_fleets_without_decoys_have_none(generation: Generation) -> None:
    """This catches predicates that are always true."""
    assert {number for number, decoy in DECOYS.items() if decoy(fleet_output(generation, SEEDS[0], laid=False))} == INHERENT
