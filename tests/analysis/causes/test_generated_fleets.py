# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test the causes of faults that no scenario can express, because the output changes by a rule for each host and peer."""

from __future__ import annotations

import re
import zlib
from collections.abc import Callable
from dataclasses import replace
from functools import cache
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis
from simulator import generate, write
from simulator.model import Fleet, Generation, Host
from simulator.output_edits import OutputEdit

Diagnosis = dict[str, Any]
Rounds = tuple[list[Output], list[Output]]

TUNNEL_PINGS = ["underlay.ping", "underlay.ping_full_size"]
UNRESOLVED_NAME = OutputEdit(command="underlay.names", append="### zookeeper.example.org\n")
# In the output of `ip -s link`: all from a running tap's name up to its count of dropped outgoing packets, and that count.
TAP_AND_ITS_DROPS = r"(?s)( tap[^\n]*LOWER_UP.*?TX: [^\n]*\n +\d+ +\d+ +\d+ +)(\d+)"


@cache
def healthy_fleet(size: int, generation: Generation) -> tuple[Fleet, dict[str, Rounds]]:
    """Generate a fleet, and return it with each host's outputs."""
    state, _expected = generate.fleet(size, generation, seed=1)
    return state.fleet, dict(write.host_outputs(state))


class Cloud:
    """A generated healthy fleet, whose outputs a test edits before it asks for the diagnosis."""

    def __init__(self, size: int, generation: Generation, directory: Path) -> None:
        self._fleet, outputs = healthy_fleet(size, generation)
        self._outputs = dict(outputs)
        self._directory = directory
        self.hosts = list(self._fleet.hosts.values())

    def in_group(self, group: str) -> list[Host]:
        return [host for host in self.hosts if group in host.groups]

    def text_of(self, host: Host, command_id: str, round_number: int) -> str:
        return next(output.stdout for output in self._outputs[host.name][round_number - 1] if output.command_id == command_id)

    def edit(self, hosts: list[Host], edit: OutputEdit) -> None:
        for host in hosts:
            self._outputs[host.name] = tuple(list(map(edit.edited, outputs)) for outputs in self._outputs[host.name])

    def rewrite(self, new_text: Callable[[Host, Output], str]) -> None:
        """Pass every output of every host through a function that returns its new text."""
        for host in self.hosts:
            rounds = self._outputs[host.name]
            self._outputs[host.name] = tuple([replace(output, stdout=new_text(host, output)) for output in outputs] for outputs in rounds)

    def lose_replies(self, is_lost: Callable[[Host, str, str], bool]) -> None:
        """Let pings and TCP connections time out wherever is_lost(sending host, peer's address, command ID) holds."""
        self.rewrite(lambda host, output: without_replies(output, lambda peer: is_lost(host, peer, output.command_id)))

    def diagnosis(self) -> Diagnosis:
        record = Record.create(self._directory, write.manifest(self._fleet))
        for host in self.hosts:
            clock = {"skew_s": host.clock.skew_s, "skew_error_s": host.clock.skew_error_s}
            for number, outputs in enumerate(self._outputs[host.name], start=1):
                record.write_host_output(host.name, host.groups, number, "complete", "", outputs, clock if number == 1 else None)
        diagnosis = Analysis(record).diagnosis
        assert diagnosis["tool_errors"] == []
        return diagnosis

    def only_cause(self) -> dict[str, Any]:
        """Diagnose the cloud, assert that it has exactly one cause, and return that."""
        causes = self.diagnosis()["causes"]
        assert len(causes) == 1, [cause["title"] for cause in causes]
        return causes[0]


@pytest.fixture(params=[(14, "legacy"), (14, "v5")], ids=["14-legacy", "14-v5"])
def cloud(request: pytest.FixtureRequest, tmp_path: Path) -> Cloud:
    return Cloud(*request.param, tmp_path / "record")


@pytest.fixture
def victim(cloud: Cloud) -> Host:
    """Return the compute host that has the fault."""
    return cloud.in_group("compute")[-1]


# In a large fleet, each host pings only a sample of the others.
also_in_a_large_fleet = pytest.mark.parametrize("cloud", [(14, "legacy"), (60, "v5")], ids=["14-legacy", "60-v5"], indirect=True)


def without_replies(output: Output, is_lost: Callable[[str], bool]) -> str:
    """Return the text of an output as if no replies came from the addresses that is_lost() selects."""

    def lose_ping(ping: re.Match[str]) -> str:
        if not is_lost(ping[1]):
            return ping[0]
        head = "".join(ping[0].splitlines(keepends=True)[:2])
        sent = re.findall(r"(\d+) packets transmitted", ping[0])[0]
        return f"{head}\n--- {ping[1]} ping statistics ---\n{sent} packets transmitted, 0 received, 100% packet loss, time 9ms\nrc=1\n"

    if output.command_id.startswith("underlay.ping"):
        return re.sub(r"(?ms)^### ([\d.]+)(?: small)?\nPING .*?^rc=\d+\n", lose_ping, output.stdout)
    if not output.stdout.startswith("connect ") and "\nconnect " not in output.stdout:
        return output.stdout
    connection = r"(?m)^connect (\S+) (\d+) open"
    return re.sub(connection, lambda line: f"connect {line[1]} {line[2]} timeout" if is_lost(line[1]) else line[0], output.stdout)


def hashes_to_first_path(*flow: str, paths: int) -> bool:
    """Return whether a switch that spreads flows over so many paths sends this flow over the first."""
    return zlib.crc32(" ".join(flow).encode()) // 7 % paths == 0


def symptoms_of(cause: dict[str, Any]) -> list[str]:
    return [symptom["check"] for symptom in cause["symptoms"]]


# ---- one bad path of several


@pytest.mark.parametrize("spines", [2, 4])
@also_in_a_large_fleet
def test_one_bad_spine_is_one_cause(cloud: Cloud, spines: int) -> None:
    racks = {host.address: host.rack for host in cloud.hosts}

    def crosses_bad_spine(host: Host, peer: str, command: str) -> bool:
        return racks.get(peer) != host.rack and hashes_to_first_path(host.name, peer, command, paths=spines)

    cloud.lose_replies(crosses_bad_spine)
    cause = cloud.only_cause()
    assert cause["title"].startswith("one of several paths")
    assert cause["certainty"] != "direct evidence"


@also_in_a_large_fleet
def test_one_bad_member_of_a_bond_is_found_on_its_host(cloud: Cloud, victim: Host) -> None:
    def takes_bad_member(host: Host, peer: str, command: str) -> bool:
        return victim.address in (host.address, peer) and hashes_to_first_path(host.name, peer, command, paths=2)

    cloud.lose_replies(takes_bad_member)
    assert f"paths to and from {victim.name} is bad" in cloud.only_cause()["title"]


@also_in_a_large_fleet
def test_random_loss_at_one_host_is_blamed_on_that_host_and_not_on_a_path(cloud: Cloud, victim: Host) -> None:
    """Most of its pairs lose a tenth of their small pings. By chance, a third of the pairs lose only one full-size ping."""

    def lose_some(host: Host, command: str, ping: re.Match[str]) -> str:
        peer, sent = ping[1], int(ping[2])
        is_lucky_pair = hashes_to_first_path(*sorted((host.address, peer)), paths=3)
        lossy_command, lost = ("underlay.ping_full_size", 1) if is_lucky_pair else ("underlay.ping", sent // 10)
        if victim.address not in (host.address, peer) or command != lossy_command:
            return ping[0]
        return ping[0].replace(f"{sent} received, 0%", f"{sent - lost} received, {100 * lost // sent}%")

    def with_loss(host: Host, output: Output) -> str:
        if output.command_id not in TUNNEL_PINGS:
            return output.stdout
        peer_and_count = r"(?ms)^### ([\d.]+)\n.*?^(\d+) packets transmitted.*?$"
        return re.sub(peer_and_count, lambda ping: lose_some(host, output.command_id, ping), output.stdout)

    cloud.rewrite(with_loss)
    assert cloud.only_cause()["title"].startswith(f"{victim.name}: ")


def test_a_lost_ping_whose_repetition_is_answered_shows_one_bad_path_of_several(cloud: Cloud) -> None:
    sender = cloud.in_group("compute")[0]
    first_ping = cloud.text_of(sender, "underlay.ping", round_number=2).partition("rc=0\n")[0] + "rc=0\n"
    receiver = first_ping.split()[1]
    cloud.lose_replies(lambda host, peer, command: host is sender and peer == receiver and command == "underlay.ping")
    cloud.edit([sender], OutputEdit(command="underlay.ping", append=first_ping.replace(f"### {receiver}", f"### {receiver} again")))
    assert cloud.only_cause()["title"].startswith("one of several paths between")


# ---- a host that is cut off


@also_in_a_large_fleet
def test_an_agent_that_is_cut_off_explains_all_that_it_fails_to_reach(cloud: Cloud, victim: Host) -> None:
    def failed_neighbours(address_pattern: str) -> OutputEdit:
        return OutputEdit(command="underlay.ip_neigh", regex=[(rf"^({address_pattern} dev \S+) .*", r"\1  FAILED")])

    cloud.lose_replies(lambda host, peer, _command: victim.address in (host.address, peer))
    cloud.edit(cloud.hosts, failed_neighbours(re.escape(victim.address)))
    cloud.edit([victim], failed_neighbours(r"[\d.]+"))
    cloud.edit([victim], OutputEdit(command="nsdb.sessions", stdout=""))
    cloud.edit([victim], UNRESOLVED_NAME)
    cause = cloud.only_cause()
    assert cause["title"].startswith(f"{victim.name} is cut off")
    assert "underlay.name.resolves" in symptoms_of(cause)


@also_in_a_large_fleet
def test_a_server_that_is_cut_off_explains_its_own_failed_dns_lookup(cloud: Cloud) -> None:
    server = next(host for host in cloud.in_group("cassandra") + cloud.in_group("zookeeper") if not host.is_agent)
    cloud.lose_replies(lambda host, peer, _command: (host is server) != (peer == server.address))
    cloud.edit([server], UNRESOLVED_NAME)
    cause = cloud.only_cause()
    assert server.name in cause["title"]
    assert "underlay.name.resolves" in symptoms_of(cause)


@also_in_a_large_fleet
def test_lost_tunnel_pings_do_not_explain_a_failed_dns_lookup_if_the_host_reaches_its_servers(cloud: Cloud, victim: Host) -> None:
    cloud.lose_replies(lambda host, peer, command: command in TUNNEL_PINGS and victim.address in (host.address, peer))
    # Without the counters of tunnels, nothing shows that packets arrive although pings are lost.
    cloud.edit(cloud.hosts, OutputEdit(command="overlay.datapath", regex=[(r"(?s)### tunnels.*", "")]))
    cloud.edit([victim], UNRESOLVED_NAME)
    roots = [cause["findings"][0]["check"] for cause in cloud.diagnosis()["causes"]]
    assert sorted(roots) == ["underlay.name.resolves", "underlay.ping.peer"]


# ---- one value with which all hosts disagree


@also_in_a_large_fleet
def test_a_wrong_address_in_the_tunnel_zone_is_blamed_and_not_the_missing_route_to_it(cloud: Cloud, victim: Host) -> None:
    wrong_address = "198.18.7.7"
    cloud.edit(cloud.hosts, OutputEdit(command="topology.nsdb", replace=[(f'"ip":"{victim.address}"', f'"ip":"{wrong_address}"')]))
    cloud.edit(cloud.hosts, OutputEdit(command="underlay.ip_route", regex=[(r"\A", "unreachable 198.18.0.0/15\n")]))
    # The peers ping the wrong address in vain. The victim pings nobody, because it lacks that address.
    cloud.lose_replies(lambda _host, peer, command: command in TUNNEL_PINGS and peer == victim.address)
    cloud.edit(cloud.hosts, OutputEdit(command=TUNNEL_PINGS, regex=[(rf"{re.escape(victim.address)}\b", wrong_address)]))
    cloud.edit([victim], OutputEdit(command=TUNNEL_PINGS, stdout=""))
    [finding] = cloud.only_cause()["findings"]
    assert (finding["subject"]["host"], finding["subject"]["name"]) == (victim.name, wrong_address)


def test_a_name_that_no_agent_resolves_is_suspected_of_being_misspelt(cloud: Cloud) -> None:
    agents = [host for host in cloud.hosts if host.is_agent]
    cloud.edit(agents, OutputEdit(command="underlay.names", append="### zookeper.example.org\n"))
    cause = cloud.only_cause()
    assert cause["remedy"].startswith("Check first that zookeper.example.org is right")
    assert cause["certainty"] != "direct evidence"


def test_if_nsdb_knows_none_of_the_agents_the_api_is_that_of_another_cloud(cloud: Cloud) -> None:
    cloud.edit(cloud.hosts, OutputEdit(command="agent.host_id", regex=[(r"^host_uuid=\w{4}", "host_uuid=ffff")]))
    assert {finding["check"] for finding in cloud.only_cause()["findings"]} == {"api.same_cloud"}


# ---- warnings add up


def restart_bgp_sessions(cloud: Cloud, drops: int) -> None:
    """Make every BGP session 14 seconds old, after it was dropped so many times."""
    uptime_column = r"(?<= )(?:\d\d:\d\d:\d\d|\d+[dw]\d+[hd])\S*(?= +\d+(?: +\d+)?(?: N/A)?$)"
    counts = (r"established \d+; dropped \d+", f"established {drops + 1}; dropped {drops}")
    cloud.edit(cloud.hosts, OutputEdit(command="bgp.summary", regex=[(uptime_column, "00:00:14")]))
    cloud.edit(cloud.hosts, OutputEdit(command="bgp.sessions", regex=[counts]))


def test_bgp_sessions_that_all_flap_are_a_fault_however_old_the_agent_is(cloud: Cloud) -> None:
    restart_bgp_sessions(cloud, drops=201)
    assert cloud.only_cause()["title"].startswith("every BGP session is flapping")


def test_one_restart_of_the_upstream_router_is_only_a_warning(cloud: Cloud) -> None:
    restart_bgp_sessions(cloud, drops=2)
    diagnosis = cloud.diagnosis()
    assert diagnosis["causes"] == []
    assert "bgp.session.stable" in [warning["check"] for warning in diagnosis["warnings"]]


def test_no_default_route_on_any_gateway_is_one_cause(cloud: Cloud) -> None:
    best_default_route, unused_default_route = "*> 0.0.0.0", "*  0.0.0.0"
    cloud.edit(cloud.hosts, OutputEdit(command="bgp.*", replace=[(best_default_route, unused_default_route)]))
    assert cloud.only_cause()["title"].startswith("no gateway has a default route")


# ---- discarded packets


def test_drops_towards_a_vm_are_reported_although_the_counters_of_taps_are_usually_skipped(cloud: Cloud, victim: Host) -> None:
    links = cloud.text_of(victim, "underlay.ip_link", round_number=2)
    with_drops = re.sub(TAP_AND_ITS_DROPS, r"\g<1>9000000", links, count=1)
    cloud.edit([victim], OutputEdit(command="underlay.ip_link", rounds=[2], stdout=with_drops))
    diagnosis = cloud.diagnosis()
    [finding] = [finding for entry in (*diagnosis["causes"], *diagnosis["warnings"]) for finding in entry["findings"]]
    assert (finding["check"], finding["subject"]["host"]) == ("underlay.packets.discarded", victim.name)


def test_a_vm_that_takes_no_packet_at_all_is_a_fault_even_without_libvirt(cloud: Cloud, victim: Host) -> None:
    """Between the two rounds, only the tap's count of dropped packets grows."""
    first, second = (cloud.text_of(victim, "underlay.ip_link", round_number) for round_number in (1, 2))
    unchanged_counters, dropped = re.findall(TAP_AND_ITS_DROPS, first)[0]
    only_drops = re.sub(TAP_AND_ITS_DROPS, lambda _tap: f"{unchanged_counters}{int(dropped) + 640}", second, count=1)
    cloud.edit([victim], OutputEdit(command="underlay.ip_link", rounds=[2], stdout=only_drops))
    cloud.edit([victim], OutputEdit(command="vm.libvirt", stdout='{"installed":false}\n'))
    assert "dropped 640 of 640 packets" in cloud.only_cause()["title"]
