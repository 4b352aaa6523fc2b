# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated evidence covers the collection's commands, parses completely, and depends only on the seed."""

from __future__ import annotations

import os
import subprocess
import sys
from functools import cache
from pathlib import Path

import pytest
import yaml
from ansible_collections.midonet.diagnostics.plugins.module_utils._host import facts
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.commands import load_commands, select
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run import topology_readers
from simulator import decoys, generate, inject, layout, write
from simulator.model import Generation, Host
from simulator.printers import flows
from simulator.simulate import FleetState

from tests.support.fleets.generated import faults_of, smallest

ROOT = Path(__file__).resolve().parents[3]
GENERATIONS: tuple[Generation, ...] = ("legacy", "v5")
FAULTS = [fault.id for fault in inject.every()]
HOSTS = 20

HostOutputs = dict[str, tuple[list[Output], list[Output]]]


@cache
def fleet_state(generation: Generation, hosts: int = HOSTS) -> FleetState:
    return generate.fleet(hosts, generation, 1)[0]


@cache
def host_outputs(generation: Generation, hosts: int = HOSTS) -> HostOutputs:
    return dict(write.host_outputs(fleet_state(generation, hosts)))


@cache
def heavy(generation: Generation, hosts: int = HOSTS) -> HostOutputs:
    """Return the hosts' outputs, including the heavy commands that a fleet-wide run omits."""
    return dict(write.host_outputs(fleet_state(generation, hosts), heavy=True))


def texts(told: HostOutputs) -> dict[tuple[str, str, int], tuple[str, str, int | None]]:
    return {
        (host, one.command_id, one.round): (one.stdout, one.stderr, one.exit_code)
        for host, rounds in told.items()
        for outputs in rounds
        for one in outputs
    }


def subsystem_states(host: Host, rounds: tuple[list[Output], list[Output]]) -> dict[str, str]:
    """Return the state of each subsystem in a host's facts, and fail if any line is unparsed."""
    outputs = {(one.command_id, one.round): one for outputs in rounds for one in outputs}
    about = {"name": host.name, "groups": list(host.groups), "state": "complete", "reason": "", "clock": {}}
    told = facts.build(outputs, about)["about"]
    assert {part: (one["unread"], one["crash"]) for part, one in told.items() if one["unread"] or one["crash"]} == {}, host.name
    assert told["links"]["state"] == told["routes"]["state"] == told["addresses"]["state"] == "known"
    return {part: one["state"] for part, one in told.items()}


@pytest.mark.parametrize("generation", GENERATIONS)
def test_parsers_read_every_line_of_a_healthy_fleet(generation: Generation) -> None:
    """A subsystem is unknown only if the host lacks the tool for it."""
    lacking = {"ethtool": {"link_settings"}, "dmesg": {"kernel_log", "security"}}
    for name, rounds in heavy(generation).items():
        host = fleet_state(generation).fleet.hosts[name]
        unknown = {part for part, state in subsystem_states(host, rounds).items() if state not in ("known", "not_applicable")}
        missing = {part for tool in host.missing_tools for part in lacking[tool]}
        assert unknown - {"kernel", "agent", "topology", "tunnels"} == missing, name


@pytest.mark.sweep
@pytest.mark.parametrize(("generation", "fault"), [(generation, fault) for generation in GENERATIONS for fault in faults_of(generation)])
def test_a_fault_changes_the_evidence_and_parsers_read_every_line(generation: Generation, fault: str) -> None:
    hosts = smallest((fault,), generation)
    made, _expected = generate.fleet(hosts, generation, 1, (fault,))
    changed = {name: rounds for name, rounds in write.host_outputs(made, heavy=True) if rounds != heavy(generation, hosts)[name]}
    assert texts(changed).items() - texts(heavy(generation, hosts)).items() or not all(host.powered for host in made.fleet.hosts.values())
    for name, rounds in changed.items():
        if made.fleet.hosts[name].powered:
            subsystem_states(made.fleet.hosts[name], rounds)


@pytest.mark.parametrize("generation", GENERATIONS)
@pytest.mark.parametrize("hosts", [3, 8, HOSTS])
def test_each_host_has_output_for_its_commands(generation: Generation, hosts: int) -> None:
    commands = load_commands(sorted(ROOT.glob("roles/*/commands.yml")))
    fleet = fleet_state(generation, hosts=hosts).fleet
    needs = {need: "x" for command in commands for need in command.needs}
    told = host_outputs(generation, hosts=hosts)
    # Every command has a printer, except queries for one network or two VMs. Connection probes need configured servers, and only
    # some hosts ping the servers. No simulated agent serves metadata, or sends path probes.
    sometimes = {"topology.nsdb", "nsdb.remote_probes", "agent.nova_connect", "nsdb.cassandra_connect", "underlay.ping_servers"}
    printed = {command.id for command in commands} - {
        "bgp.paths",
        "overlay.path",
        "overlay.flow_sample",
        "api.keystone",
        "underlay.path_listener",
        "underlay.path_probes",
        *topology_readers.API_DETAILS,
    }
    printed -= sometimes
    assert [one.command_id for first, _second in told.values() for one in first].count("topology.nsdb") == 1
    for name, rounds in told.items():
        for number, outputs in enumerate(rounds, start=1):
            wanted = {command.id for command in select(commands, fleet.hosts[name].groups, number, params=needs)}
            said = [one.command_id for one in outputs]
            assert set(said) - sometimes == wanted & printed, (name, number)
            assert len(said) == len(set(said))


@pytest.mark.parametrize("generation", GENERATIONS)
def test_every_command_of_the_collection_is_printed(generation: Generation) -> None:
    """The exceptions run only on request: one network of a long table, flows between two VMs, zebra, and absent tools."""
    printed = {one.command_id for rounds in heavy(generation).values() for outputs in rounds for one in outputs}
    declared = {command.id for command in load_commands(sorted(ROOT.glob("roles/*/commands.yml"))) if command.effect == "reads"}
    assert declared - printed == {
        "agent.nova_connect",
        "api.keystone",
        "bgp.paths",
        "bgp.zebra",
        "nsdb.remote_probes",
        "overlay.flow_sample",
        "overlay.open_vswitch",
        "overlay.path",
        "topology.nsdb_files",
        "underlay.firewalld",
        "underlay.path_listener",
        "underlay.path_probes",
        "underlay.watch",
    }


def files_of(root: Path) -> dict[str, bytes]:
    return {str(path.relative_to(root)): path.read_bytes() for path in root.rglob("*") if path.is_file()}


@pytest.mark.parametrize("generation", GENERATIONS)
def test_the_same_seed_writes_the_same_bytes(generation: Generation, tmp_path: Path) -> None:
    arguments = ["--hosts", "8", "--generation", generation, "--fault", "S34", "--lose", "0.1"]
    for name, seed in (("one", "7"), ("other", "7"), ("different", "8")):
        assert generate.main([*arguments, "--seed", seed, "--out", str(tmp_path / name)]) == 0
    different, one, other = (files_of(root) for root in sorted(tmp_path.iterdir()))
    assert one == other
    assert one != different


_DIGEST = """
import hashlib, sys
sys.path[:0] = sys.argv[1:3]
from simulator import generate, write
from simulator.printers import flows
digest = hashlib.sha256()
for generation in ("legacy", "v5"):
    made = generate.fleet(16, generation, 11, ("C08",))[0]
    for name, rounds in write.host_outputs(made, 0.1, True):
        digest.update(repr((name, rounds)).encode("utf-8", "surrogateescape"))
    for line in flows.dump(made.fleet.of("gateway")[0]):
        digest.update(line.encode())
print(digest.hexdigest())
"""


def _digest(**environment: str) -> str:
    """Generate fleets in a separate process and return their digest."""
    paths = [str(ROOT / "testbed"), str(ROOT / ".build")]
    told = subprocess.run(
        [sys.executable, "-c", _DIGEST, *paths], capture_output=True, text=True, check=True,
        env={"PATH": os.environ["PATH"], **environment},
    )  # fmt: skip
    return told.stdout.strip()


@pytest.mark.slow
def test_output_is_the_same_in_another_process_and_locale() -> None:
    """The output does not depend on set order, locale or time zone."""
    ours = _digest(PYTHONHASHSEED="1", LC_ALL="C", TZ="UTC")
    assert ours == _digest(PYTHONHASHSEED="2", LC_ALL="C.UTF-8", TZ="Asia/Tokyo")


def test_what_waits_is_said_and_waits_for_something_that_is_not_there() -> None:
    built = {one["id"] for path in ROOT.glob("roles/*/checks.yml") for one in yaml.safe_load(path.read_text("utf-8"))["checks"]}
    for fault in inject.every():
        assert all(reason for reason in fault.waits.values())
        assert fault.waits or "meanwhile" not in fault.expect, fault.id
        # A root cause whose check exists may be pending only if the fault hides it, or its evidence is collected only on request.
        assert fault.id in ("C03", "S54") or not {root.partition("@")[0] for root in fault.waits} & built, fault.id


def test_all_faults_of_the_catalogue_are_there() -> None:
    known = {fault.id for fault in inject.every()}
    assert known >= {*(f"S{number:02d}" for number in range(1, 55)), *(f"C{number:02d}" for number in range(1, 15))}


@pytest.mark.parametrize("fault", FAULTS)
def test_a_fault_says_what_is_expected(fault: str) -> None:
    _fleet_state, expected = generate.fleet(HOSTS, inject.load(fault).generation or "v5", 1, (fault,))
    assert expected.roots or expected.warns or inject.load(fault).waits or inject.load(fault).expect["cards"] == 0
    assert all("@" in root for root in expected.roots | expected.warns)
    assert not {root.partition("@")[0] for root in expected.roots} & expected.never


def with_decoys(hosts: int, seed: int, *names: str) -> object:
    made = generate.fleet(hosts, "v5", seed, (), names)[0]
    # Booting VMs show up in the flows of even the smallest datapath.
    starting = {host.name: next(flows.dump(host)) for host in made.fleet.agents if host.booting}
    return texts(dict(write.host_outputs(made))), starting


without_decoys = cache(with_decoys)


@pytest.mark.sweep
@pytest.mark.parametrize("decoy", list(decoys.DECOYS))
def test_every_decoy_is_in_the_evidence(decoy: str) -> None:
    """Most decoys already appear in a small fleet."""
    fleets = [(hosts, seed) for seed in range(6) for hosts in (6, 40)]
    assert any(without_decoys(*fleet) != with_decoys(*fleet, decoy) for fleet in fleets)


@pytest.mark.slow
def test_lost_evidence_is_lost_by_the_seed() -> None:
    def lost() -> list[Output]:
        told = dict(write.host_outputs(fleet_state("v5"), 0.1))
        return [one for rounds in told.values() for outputs in rounds for one in outputs if one.state == "timeout"]

    every = [one for rounds in host_outputs("v5").values() for outputs in rounds for one in outputs]
    assert 0.05 < len(lost()) / len(every) < 0.15
    assert lost() == lost()


@pytest.mark.parametrize("hosts", [2, 10_001])
def test_sizes_have_bounds(hosts: int) -> None:
    with pytest.raises(ValueError, match="3 to 10000"):
        layout.build(hosts, "v5", 1)


@pytest.mark.slow
def test_addresses_of_the_largest_fleet_are_unique() -> None:
    fleet = layout.build(10_000, "v5", 1)
    for addresses in ([host.address for host in fleet.hosts.values()], [host.management for host in fleet.hosts.values()]):
        assert len(set(addresses)) == 10_000


def test_the_script_writes_a_record(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    assert generate.main(["--hosts", "5", "--fault", "S34", "--out", str(tmp_path / "record")]) == 0
    assert "expected root: zookeeper.process@" in capsys.readouterr().out
    assert (tmp_path / "record" / "manifest.json").is_file()
    assert generate.main(["--hosts", "5", "--fault", "S34", "--out", str(tmp_path / "record")]) == 1
    assert generate.main(["--hosts", "5", "--fault", "nonsense", "--out", str(tmp_path / "other")]) == 1
