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

import pytest
from simulator import decoys, generate, write
from simulator.model import Generation
from simulator.printers import flows

from tests.support import ROOT
from tests.support.fleets.outputs import results_of

HOSTS = 40  # observers need 30
FLOWS = 100  # of each dump
SEEDS = (1, 2, 3, 4)
# Decoys that appear only for some seeds, because their alternatives exclude each other.
ONLY_WITH_SOME_SEEDS = {22, 31}
# Anomalies that every fleet has, even without decoys.
INHERENT = {1, 17}


@dataclass(frozen=True)
class FleetOutput:
    """A fleet's (stdout, stderr, exit code) by host, command and round, and its flow dumps by host."""

    is_legacy: bool
    outputs: dict[tuple[str, str, int], tuple[str, str, int | None]]
    dumps: dict[str, str]

    def texts(self, command_id: str, round: int = 1) -> Iterator[str]:
        return (text for (_host, name, number), (text, _error, _code) in self.outputs.items() if (name, number) == (command_id, round))

    def shows(self, command_id: str, pattern: str) -> bool:
        """Return whether the pattern is found in any host's output of the command."""
        return any(re.search(pattern, text, re.MULTILINE) for text in self.texts(command_id))

    def pairs(self, first: str, second: str) -> Iterator[tuple[str, str]]:
        """Pair the outputs of two commands for each host that ran both."""
        for host, name, number in self.outputs:
            if (name, number) == (first, 1) and (host, second, 1) in self.outputs:
                yield self.outputs[host, first, 1][0], self.outputs[host, second, 1][0]

    def both_rounds(self, command_id: str) -> Iterator[tuple[str, str]]:
        """Pair each host's outputs of a command from rounds 1 and 2."""
        return ((text, self.outputs[host, name, 2][0]) for (host, name, number), (text, *_rest) in self.outputs.items()
                if name == command_id and number == 1 and (host, name, 2) in self.outputs)  # fmt: skip


@cache
def fleet_output(generation: Generation, seed: int, has_decoys: bool = True) -> FleetOutput:
    fleet_state, _expected = generate.fleet(HOSTS, generation, seed, laid=None if has_decoys else ())
    outputs = results_of(dict(write.host_outputs(fleet_state)))
    small = [host for host in fleet_state.fleet.agents if host.datapath and host.datapath.flows < 5000]
    return FleetOutput(generation == "legacy", outputs, {host.name: "".join(islice(flows.dump(host), FLOWS)) for host in small})


def _is_idle(text: str, name: str) -> bool:
    """Return whether a port of the datapath has counted no packets."""
    return re.search(rf"""["']{name}["'].*rxPackets=0, txPackets=0""", text) is not None


def _number(text: str, name: str) -> int:
    """Return the number after a name in the text, or -1."""
    found = re.search(rf"{name} *:? *([0-9]+)", text)
    return int(found[1]) if found else -1


def _counters(text: str, link: str) -> list[list[int]]:
    """Return an interface's rows of counters: RX, RX errors, TX and TX errors."""
    part = re.search(rf"^[0-9]+: {link}[:@].*?(?=^[0-9]+: |\Z)", text, re.MULTILINE | re.DOTALL)
    return [[int(word) for word in line.split()] for line in part[0].splitlines() if re.fullmatch(r"[ 0-9]+", line)] if part else []


def _root_namespace(text: str) -> str:
    """Return the output that precedes the sections of other network namespaces."""
    return text.partition("### ")[0]


# By the number of the decoy in the README.
IS_PRESENT: dict[int, Callable[[FleetOutput], bool]] = {
    # unused tunnel ports with zero counters
    1: lambda fleet: any(
        (_is_idle(text, "tngre-overlay") or _is_idle(text, "tnvxlan-overlay"))
        and _is_idle(text, "tnvxlan-vtep")
        and _is_idle(text, "midonet")
        for text in fleet.texts("overlay.datapath")
    ),
    # a host without tunnel traffic
    2: lambda fleet: any(_is_idle(text, "tngre-overlay") and _is_idle(text, "tnvxlan-overlay") for text in fleet.texts("overlay.datapath")),
    # old packet losses, 17 million misses
    3: lambda fleet: any(
        0 < _number(before, "Lost") == _number(after, "Lost") and _number(before, "Misses") >= 17_000_000
        for before, after in fleet.both_rounds("overlay.datapath")
    ),
    # 1.3 million flows, below the agent's own limit
    4: lambda fleet: any(
        20_000 < _number(table, "Flows") < _number(settings.replace('"=', ":"), "max_flow_count")
        for table, settings in fleet.pairs("overlay.datapath", "agent.settings")
    ),
    # a VM that receives only broadcasts, and one that receives nothing
    5: lambda fleet: (
        fleet.shows("overlay.datapath", r"tap.*rxPackets=0, txPackets=190")
        and fleet.shows("overlay.datapath", r"tap.*rxPackets=0, txPackets=0,")
    ),
    # NICs that report no speed; a tap that no process has open
    6: lambda fleet: (
        fleet.shows("underlay.link_settings", r"Speed: Unknown!")
        and fleet.shows("underlay.link_settings", "^driver: virtio_net")
        and fleet.shows("underlay.link_settings", "Duplex: Half")
        and fleet.shows("underlay.ip_link", r"tap\S+: <NO-CARRIER.* state DOWN")
    ),
    # interfaces without carrier, one address on the bridges of all hosts, states that are not known
    7: lambda fleet: (
        fleet.shows("underlay.ip_link", r"eth3: <NO-CARRIER")
        and sum("192.168.122.1/24" in text for text in fleet.texts("underlay.ip_addr")) > 1
        and fleet.shows("underlay.ip_link", r"docker0: <NO-CARRIER")
        and fleet.shows("underlay.ip_link", r"tap.* state UNKNOWN")
    ),
    # rising drop counters on an idle interface
    8: lambda fleet: any(
        before and after[0][3] > before[0][3]
        for before, after in ((_counters(text, "eth4"), _counters(later, "eth4")) for text, later in fleet.both_rounds("underlay.ip_link"))
    ),
    # a shut-down BGP session, four-byte AS numbers, tables from either daemon
    9: lambda fleet: (
        fleet.shows("bgp.summary", r"Idle \(Admin\)")
        and fleet.shows("bgp.summary", r"\b4200000777\b")
        and fleet.shows("bgp.summary", "PfxSnt")
        and any(text and "PfxSnt" not in text for text in fleet.texts("bgp.summary"))
    ),
    # neighbours of every age
    10: lambda fleet: all(
        fleet.shows("underlay.ip_neigh", rf" {state} ?$") for state in ("STALE", "DELAY", "PROBE", "PERMANENT", "FAILED")
    ),
    # a lost poll; hosts with another daemon than most
    11: lambda fleet: (
        fleet.shows("underlay.time_daemon", r"\b367\b") and fleet.shows("underlay.time_daemon", r"^(NTP synchronized| Network time on)")
    ),
    # observers; disallowed four-letter words; an old latency peak
    12: lambda fleet: (
        fleet.shows("zookeeper.srvr", "^Mode: observer")
        and fleet.shows("zookeeper.ruok", "not in the whitelist")
        and fleet.shows("zookeeper.srvr", "/9183$")
    ),
    # requests that wait for a moment
    13: lambda fleet: fleet.shows("zookeeper.srvr", r"^Outstanding: [1-9]"),
    # a Cassandra ring with unknown ownership
    14: lambda fleet: fleet.shows("cassandra.nodetool_status", r"^UN .* \? "),
    # hosts that are gone and still listed
    15: lambda fleet: fleet.shows("topology.nsdb", '"name":"retired1"'),
    # two virtual ports on one device, an id with a lost digit
    16: lambda fleet: any(
        len(found := re.findall(r'("host_?[iI]d":"[^"]+","interface_?[nN]ame":"[^"]+")[^}]*"at":\["([^"]+)', text)) > len(dict(found))
        and any(len(port) != 36 for _device, port in found)
        for text in fleet.texts("topology.nsdb")
    ),
    # files of one generation alone
    17: lambda fleet: (
        fleet.shows("agent.files", r"/midolman-akka\.conf$") is fleet.is_legacy
        and fleet.shows("agent.files", r"/host_uuid\.properties$") is fleet.is_legacy
        and fleet.shows("agent.files", r"/midonet_host_id\.properties$") is not fleet.is_legacy
    ),
    # an agent whose watchdog is switched off
    18: lambda fleet: any(
        "Midolman" in processes and "wdog" not in processes and "WATCHDOG_DISABLE" in config
        for processes, config in fleet.pairs("agent.processes", "agent.config")
    ),
    # a module that is built in, one without the helpers of the other protocol
    19: lambda fleet: (
        fleet.shows("underlay.kernel_modules", r"^filename: +\(builtin\)")
        and fleet.shows("underlay.kernel_modules", r"^openvswitch ")
        and any(
            re.search("^openvswitch ", text, re.MULTILINE) and not re.search("^gre ", text, re.MULTILINE)
            for text in fleet.texts("underlay.kernel_modules")
        )
    ),
    # firewalls that drop only irrelevant traffic or allow only the required traffic; unrelated chains
    20: lambda fleet: (
        fleet.shows("underlay.firewall", "^:INPUT DROP")
        and fleet.shows("underlay.firewall", r"-s 198\.51\.100\.0/24 -j DROP")
        and fleet.shows("underlay.firewall", "^:DOCKER ")
    ),
    # SELinux without denials for MidoNet; AppArmor in complain mode
    21: lambda fleet: (
        any("### selinux\n1\n" in text and "avc:" not in text for text in fleet.texts("underlay.security"))
        and fleet.shows("underlay.security", r'avc: +denied .*comm="logrotate"')
        and fleet.shows("underlay.kernel_log", 'apparmor="ALLOWED"')
        and not fleet.shows("underlay.security", r'comm="(java|bgpd|qemu[^"]*)"')
    ),
    # jumbo frames in the underlay, a standard MTU in the management network
    22: lambda fleet: (
        fleet.shows("underlay.ip_link", r"eth1: .* mtu (1550|9000) ") and not fleet.shows("underlay.ip_link", r"eth0: .* mtu (1550|9000) ")
    ),
    # a single ping is lost
    23: lambda fleet: any("60 packets transmitted, 59 received" in text for text in fleet.texts("underlay.ping", 2)),
    # requests from booting VMs
    24: lambda fleet: any(
        re.search(r"(0\.0\.0\.0.*255\.255\.255\.255|NetworkSrc=0\.0\.0\.0, NetworkDst=255\.255\.255\.255)", text)
        and "ff02:0:0:0:0:0:0:2" in text
        and ("actions: empty" in text or "Actions: []" in text)
        for text in fleet.dumps.values()
    ),
    # a standby gateway that receives and sends nothing
    25: lambda fleet: any(
        before and after[0][1] > before[0][1] and after[2][1] == before[2][1] > 0
        for before, after in ((_counters(text, "eth2"), _counters(later, "eth2")) for text, later in fleet.both_rounds("underlay.ip_link"))
    ),
    # counters that were reset
    26: lambda fleet: any(0 <= _number(after, "Hits") < _number(before, "Hits") for before, after in fleet.both_rounds("overlay.datapath")),
    # other names of one time zone
    27: lambda fleet: (
        len({text.split()[2] for text in fleet.texts("underlay.clock")}) > 1
        and len({text.split()[1] for text in fleet.texts("underlay.clock")}) == 1
    ),
    # the host's own routing daemon
    28: lambda fleet: (
        any("bgpd --daemon" in text for text in fleet.texts("agent.processes"))
        and any(":179 " in _root_namespace(text) for text in fleet.texts("underlay.sockets"))
    ),
    # unrelated namespaces, and the format in which a newer ip lists them
    29: lambda fleet: (
        fleet.shows("bgp.namespaces", "^(qdhcp|qrouter|vpn)-") and fleet.shows("bgp.namespaces", r"\(id: 0\)$") is not fleet.is_legacy
    ),
    # a tool that is not there, a log that may not be read
    30: lambda fleet: (
        any(name == "underlay.link_settings" and code == 127 for (_host, name, _round), (_text, _error, code) in fleet.outputs.items())
        and any("Operation not permitted" in error for (_text, error, _code) in fleet.outputs.values())
    ),
    # tunnels that carry nothing
    31: lambda fleet: (
        not any(
            re.search(r"^[0-9.]+ to ", text, re.MULTILINE)
            for (_host, name, _round), (text, _error, _code) in fleet.outputs.items()
            if name == "overlay.datapath"
        )
    ),
    # servers that answer no ping
    32: lambda fleet: any(
        " small\n" in text and " 0 received" in text
        for (_host, name, _round), (text, _error, _code) in fleet.outputs.items()
        if name == "underlay.ping_servers"
    ),
    # VMs that are shut down
    33: lambda fleet: any('"ended":"shutdown"' in text for text, _error, _code in fleet.outputs.values()),
}


def test_every_decoy_in_the_readme_has_a_predicate() -> None:
    readme = (ROOT / "testbed" / "simulator" / "README.md").read_text("utf-8")
    numbers_of_rows = [int(number) for number in re.findall(r"^\| ([0-9]+) \|", readme, re.MULTILINE)]
    assert numbers_of_rows == sorted(IS_PRESENT) == list(range(1, 34))


@pytest.mark.parametrize("number", IS_PRESENT)
@pytest.mark.parametrize("generation", ["legacy", "v5"])
def test_a_decoy_is_in_the_output_of_healthy_fleets(generation: Generation, number: int) -> None:
    seeds_with_decoy = tuple(seed for seed in SEEDS if IS_PRESENT[number](fleet_output(generation, seed)))
    if number in ONLY_WITH_SOME_SEEDS:
        assert seeds_with_decoy
    else:
        assert seeds_with_decoy == SEEDS


@pytest.mark.parametrize("generation", ["legacy", "v5"])
def test_a_fleet_without_decoys_has_only_the_inherent_anomalies(generation: Generation) -> None:
    """This catches predicates that are always true."""
    fleet = fleet_output(generation, SEEDS[0], has_decoys=False)
    assert {number for number, is_present in IS_PRESENT.items() if is_present(fleet)} == INHERENT


def evidence_of(hosts: int, seed: int, *decoy_names: str) -> object:
    """Return the output of a fleet with only these decoys, as a value to compare."""
    state, _expected = generate.fleet(hosts, "v5", seed, laid=decoy_names)
    # Booting VMs show only in the flows, which a run does not collect.
    first_flows = {host.name: next(flows.dump(host)) for host in state.fleet.agents if host.booting}
    return results_of(dict(write.host_outputs(state))), first_flows


evidence_without_decoys = cache(evidence_of)


@pytest.mark.parametrize("name", decoys.DECOYS)
def test_each_decoy_of_the_generator_changes_the_evidence_of_some_fleet(name: str) -> None:
    """Most already change the first and smallest fleet, which ends the search."""
    fleets = [(hosts, seed) for hosts in (6, HOSTS) for seed in range(6)]
    assert any(evidence_of(hosts, seed, name) != evidence_without_decoys(hosts, seed) for hosts, seed in fleets)
