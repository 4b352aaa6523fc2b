"""Test that faults outside the catalogue each give one cause, by editing the output of a generated healthy fleet."""

from __future__ import annotations

import re
import zlib
from collections.abc import Callable
from dataclasses import dataclass, replace
from functools import cache
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis
from simulator import generate, write
from simulator.model import Generation, Host

Edit = Callable[[Host, Output], str]
Diagnosis = dict[str, Any]
HostOutputs = list[tuple[str, tuple[list[Output], list[Output]]]]


@dataclass
class Cloud:
    """A healthy fleet whose outputs can be edited before it is diagnosed."""

    fleet_state: Any
    host_outputs: HostOutputs
    directory: Path

    def of(self, group: str) -> list[Host]:
        return [host for host in self.fleet_state.fleet.hosts.values() if group in host.groups]

    def diagnose(self, edit: Edit) -> Diagnosis:
        fleet = self.fleet_state.fleet
        record = Record.create(self.directory, write.manifest(fleet))
        for name, rounds in self.host_outputs:
            host = fleet.hosts[name]
            clock = {"skew_s": host.clock.skew_s, "skew_error_s": host.clock.skew_error_s}
            for number, outputs in enumerate(rounds, start=1):
                edited = [replace(output, stdout=edit(host, output)) for output in outputs]
                record.write_host_output(name, host.groups, number, "complete", "", edited, clock if number == 1 else None)
        diagnosis = Analysis(record).diagnosis
        assert diagnosis["tool_errors"] == []
        return diagnosis


@cache
def healthy(hosts: int, generation: Generation) -> tuple[Any, HostOutputs]:
    fleet_state, _expected = generate.fleet(hosts, generation, 1, ())
    return fleet_state, list(write.host_outputs(fleet_state))


@pytest.fixture(params=[(14, "legacy"), (14, "v5")], ids=["14-legacy", "14-v5"])
def cloud(request: pytest.FixtureRequest, tmp_path: Path) -> Cloud:
    return Cloud(*healthy(*request.param), tmp_path / "record")


# In a large fleet, each host pings only a sample of the others.
also_in_a_large_fleet = pytest.mark.parametrize("cloud", [(14, "legacy"), (60, "v5")], ids=["14-legacy", "60-v5"], indirect=True)


def only_cause(diagnosis: Diagnosis) -> dict[str, Any]:
    assert len(diagnosis["causes"]) == 1, [cause["title"] for cause in diagnosis["causes"]]
    return dict(diagnosis["causes"][0])


def with_lost_replies(output: Output, is_lost: Callable[[str], bool]) -> str:
    """Return the output as if no replies came from the addresses that is_lost() selects."""

    def lose_ping(run: re.Match[str]) -> str:
        if not is_lost(run[1]):
            return run[0]
        head = "".join(run[0].splitlines(keepends=True)[:2])
        sent = re.findall(r"(\d+) packets transmitted", run[0])[0]
        return f"{head}\n--- {run[1]} ping statistics ---\n{sent} packets transmitted, 0 received, 100% packet loss, time 9ms\nrc=1\n"

    if output.command_id.startswith("underlay.ping"):
        return re.sub(r"(?ms)^### ([\d.]+)(?: small)?\nPING .*?^rc=\d+\n", lose_ping, output.stdout)
    connection = r"(?m)^connect (\S+) (\d+) open"
    return re.sub(connection, lambda line: f"connect {line[1]} {line[2]} timeout" if is_lost(line[1]) else line[0], output.stdout)


def hashed_to_bad_path(*flow: str, paths: int) -> bool:
    return zlib.crc32(" ".join(flow).encode()) // 7 % paths == 0


# ---- one bad path of several


@pytest.mark.slow
@pytest.mark.parametrize("paths", [2, 4])
@also_in_a_large_fleet
def test_one_bad_spine_is_one_cause(cloud: Cloud, paths: int) -> None:
    racks = {host.address: host.rack for host in cloud.fleet_state.fleet.hosts.values()}

    def edit(host: Host, output: Output) -> str:
        return with_lost_replies(
            output, lambda peer: racks.get(peer) != host.rack and hashed_to_bad_path(host.name, peer, output.command_id, paths=paths)
        )

    cause = only_cause(cloud.diagnose(edit))
    assert cause["title"].startswith("one of several paths")
    assert cause["certainty"] != "direct evidence"


@pytest.mark.slow
@also_in_a_large_fleet
def test_one_bad_member_of_a_bond_is_found_on_its_host(cloud: Cloud) -> None:
    victim = cloud.of("compute")[-1]

    def edit(host: Host, output: Output) -> str:
        return with_lost_replies(
            output, lambda peer: victim.address in (host.address, peer) and hashed_to_bad_path(host.name, peer, output.command_id, paths=2)
        )

    assert f"paths to and from {victim.name} is bad" in only_cause(cloud.diagnose(edit))["title"]


@pytest.mark.slow
@also_in_a_large_fleet
def test_a_host_that_loses_at_random_has_no_bad_path(cloud: Cloud) -> None:
    """Some pairs lose nothing by chance, and some only a full-size ping."""
    victim = cloud.of("compute")[-1]

    def lose_some(host: Host, output: Output, run: re.Match[str]) -> str:
        peer, sent = run[1], int(run[2])
        is_lucky = hashed_to_bad_path(*sorted((host.address, peer)), paths=3)
        if victim.address not in (host.address, peer) or is_lucky != (output.command_id == "underlay.ping_full_size"):
            return run[0]
        lost = 1 if is_lucky else sent // 10
        return run[0].replace(f"{sent} received, 0%", f"{sent - lost} received, {100 * lost // sent}%")

    def edit(host: Host, output: Output) -> str:
        if output.command_id not in ("underlay.ping", "underlay.ping_full_size"):
            return output.stdout
        return re.sub(r"(?ms)^### ([\d.]+)\n.*?^(\d+) packets transmitted.*?$", lambda run: lose_some(host, output, run), output.stdout)

    assert only_cause(cloud.diagnose(edit))["title"].startswith(f"{victim.name}: ")


@pytest.mark.slow
def test_a_second_ping_that_is_answered_marks_a_hashed_path(cloud: Cloud) -> None:
    sender = cloud.of("compute")[0]

    def edit(host: Host, output: Output) -> str:
        if host is not sender or output.command_id != "underlay.ping":
            return output.stdout
        first_run = output.stdout[: output.stdout.index("rc=0\n") + 5]
        peer = first_run.split()[1]
        return with_lost_replies(output, peer.__eq__) + first_run.replace(f"### {peer}", f"### {peer} again")

    assert only_cause(cloud.diagnose(edit))["title"].startswith("one of several paths between")


# ---- a host that is cut off


@pytest.mark.slow
@also_in_a_large_fleet
def test_a_host_that_is_cut_off_explains_all_that_it_fails_to_reach(cloud: Cloud) -> None:
    victim = cloud.of("compute")[-1]

    def edit(host: Host, output: Output) -> str:
        text = with_lost_replies(output, lambda peer: victim.address in (host.address, peer))
        if output.command_id == "underlay.ip_neigh":
            address = r"[\d.]+" if host is victim else re.escape(victim.address)
            return re.sub(rf"(?m)^({address} dev \S+) .*", r"\1  FAILED", text)
        if host is victim and output.command_id == "underlay.names":
            return text + "### zookeeper.example.org\n"
        return "" if host is victim and output.command_id == "nsdb.sessions" else text

    cause = only_cause(cloud.diagnose(edit))
    assert cause["title"].startswith(f"{victim.name} is cut off")
    assert "underlay.name.resolves" in [group["check"] for group in cause["symptoms"]]


@pytest.mark.slow
@also_in_a_large_fleet
def test_a_server_that_is_cut_off_explains_what_it_fails_to_reach(cloud: Cloud) -> None:
    victim = next(host for host in cloud.of("cassandra") + cloud.of("zookeeper") if not host.is_agent)

    def edit(host: Host, output: Output) -> str:
        text = with_lost_replies(output, lambda peer: (host is victim) != (peer == victim.address))
        return text + "### zookeeper.example.org\n" * (host is victim and output.command_id == "underlay.names")

    cause = only_cause(cloud.diagnose(edit))
    assert victim.name in cause["title"]
    assert "underlay.name.resolves" in [group["check"] for group in cause["symptoms"]]


@pytest.mark.slow
@also_in_a_large_fleet
def test_a_host_that_still_reaches_its_servers_is_not_cut_off(cloud: Cloud) -> None:
    victim = cloud.of("compute")[-1]

    def edit(host: Host, output: Output) -> str:
        if output.command_id in ("underlay.ping", "underlay.ping_full_size"):
            return with_lost_replies(output, lambda peer: victim.address in (host.address, peer))
        if output.command_id == "overlay.datapath":
            return output.stdout.partition("### tunnels")[0]
        return output.stdout + "### zookeeper.example.org\n" * (host is victim and output.command_id == "underlay.names")

    causes = cloud.diagnose(edit)["causes"]
    assert sorted(cause["findings"][0]["check"] for cause in causes) == ["underlay.name.resolves", "underlay.ping.peer"]


# ---- one value with which all hosts disagree


@pytest.mark.slow
@also_in_a_large_fleet
def test_a_wrong_address_in_the_zone_is_not_a_route_on_every_agent(cloud: Cloud) -> None:
    victim = cloud.of("compute")[-1]
    wrong = "198.18.7.7"

    def edit(host: Host, output: Output) -> str:
        if output.command_id == "topology.nsdb":
            return output.stdout.replace(f'"ip":"{victim.address}"', f'"ip":"{wrong}"')
        if output.command_id == "underlay.ip_route":
            return f"unreachable 198.18.0.0/15\n{output.stdout}"
        if output.command_id in ("underlay.ping", "underlay.ping_full_size"):
            return re.sub(rf"{re.escape(victim.address)}\b", wrong, with_lost_replies(output, victim.address.__eq__)) * (host is not victim)
        return output.stdout

    [finding] = only_cause(cloud.diagnose(edit))["findings"]
    assert (finding["subject"]["host"], finding["subject"]["name"]) == (victim.name, wrong)


def test_a_name_that_resolves_nowhere_is_accused(cloud: Cloud) -> None:
    def edit(host: Host, output: Output) -> str:
        return output.stdout + "### zookeper.example.org\n" * (host.is_agent and output.command_id == "underlay.names")

    cause = only_cause(cloud.diagnose(edit))
    assert cause["remedy"].startswith("Check first that zookeper.example.org is right")
    assert cause["certainty"] != "direct evidence"


def test_the_api_of_another_cloud_is_not_many_unregistered_agents(cloud: Cloud) -> None:
    def edit(_host: Host, output: Output) -> str:
        return re.sub(r"(?m)^host_uuid=\w{4}", "host_uuid=ffff", output.stdout)

    assert {finding["check"] for finding in only_cause(cloud.diagnose(edit))["findings"]} == {"api.same_cloud"}


# ---- warnings add up


def young_sessions(drops: int) -> Edit:
    def edit(_host: Host, output: Output) -> str:
        if output.command_id == "bgp.summary":
            return re.sub(r"(?m)\S+( +\d+(?: +\d+)?(?: N/A)?)$(?<!^)", _just_established, output.stdout)
        return re.sub(r"established \d+; dropped \d+", f"established {drops + 1}; dropped {drops}", output.stdout)

    return edit


def _just_established(columns: re.Match[str]) -> str:
    is_uptime = re.match(r"\d\d:\d\d:\d\d|\d+[dw]\d+[hd]", columns[0])
    return f"00:00:14{columns[1]}" if is_uptime else columns[0]


def test_sessions_that_all_flap_are_a_fault_however_old_the_agent_is(cloud: Cloud) -> None:
    assert only_cause(cloud.diagnose(young_sessions(drops=201)))["title"].startswith("every BGP session is flapping")


def test_one_restart_of_the_upstream_router_is_only_a_warning(cloud: Cloud) -> None:
    diagnosis = cloud.diagnose(young_sessions(drops=2))
    assert diagnosis["causes"] == []
    assert "bgp.session.stable" in [warning["check"] for warning in diagnosis["warnings"]]


def test_no_default_route_on_any_gateway_is_one_cause(cloud: Cloud) -> None:
    def edit(_host: Host, output: Output) -> str:
        return output.stdout.replace("*> 0.0.0.0", "*  0.0.0.0")

    assert only_cause(cloud.diagnose(edit))["title"].startswith("no gateway has a default route")


# ---- discarded packets


def test_drops_towards_a_vm_are_seen_although_the_counters_of_taps_are_usually_skipped(cloud: Cloud) -> None:
    victim = cloud.of("compute")[-1]

    def edit(host: Host, output: Output) -> str:
        if host is not victim or (output.command_id, output.round) != ("underlay.ip_link", 2):
            return output.stdout
        return re.sub(r"(?s)( tap[^\n]*LOWER_UP.*?TX: [^\n]*\n +\d+ +\d+ +\d+ +)\d+", r"\g<1>9000000", output.stdout, count=1)

    diagnosis = cloud.diagnose(edit)
    findings = [finding for entry in (*diagnosis["causes"], *diagnosis["warnings"]) for finding in entry["findings"]]
    assert [(finding["check"], finding["subject"]["host"]) for finding in findings] == [("underlay.packets.discarded", victim.name)]


def test_a_vm_that_takes_no_packet_at_all_is_a_fault_without_libvirt(cloud: Cloud) -> None:
    victim = cloud.of("compute")[-1]
    before = next(output.stdout for output in dict(cloud.host_outputs)[victim.name][0] if output.command_id == "underlay.ip_link")

    def edit(host: Host, output: Output) -> str:
        if host is victim and output.command_id == "vm.libvirt":
            return '{"installed":false}\n'
        if host is not victim or (output.command_id, output.round) != ("underlay.ip_link", 2):
            return output.stdout
        tap = re.compile(r"(?s)( tap[^\n]*LOWER_UP.*?TX: [^\n]*\n +\d+ +\d+ +\d+ +)(\d+)")
        counters, dropped = tap.findall(before)[0]
        return tap.sub(lambda _match: f"{counters}{int(dropped) + 640}", output.stdout, count=1)

    assert "dropped 640 of 640 packets" in only_cause(cloud.diagnose(edit))["title"]
