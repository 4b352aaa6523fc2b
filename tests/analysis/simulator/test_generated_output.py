# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The output of generated fleets covers the collection's commands, is parsed completely, and depends only on the seed."""

from __future__ import annotations

import os
import subprocess
import sys
from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.commands import load_commands, select
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run import topology_readers
from simulator import generate, layout, write
from simulator.model import Generation

from tests.support import ROOT
from tests.support.fleets.generated import GENERATIONS
from tests.support.fleets.outputs import flattened, healthy_fleet, healthy_outputs, parse_completely

HOSTS = 20
COMMANDS = load_commands(sorted(ROOT.glob("roles/*/commands.yml")))


@pytest.mark.parametrize("generation", GENERATIONS)
def test_a_subsystem_of_a_healthy_host_is_unknown_only_if_its_tool_is_missing(generation: Generation) -> None:
    subsystems_by_tool = {"ethtool": {"link_settings"}, "dmesg": {"kernel_log", "security"}}
    may_be_incomplete = {"kernel", "agent", "topology", "tunnels"}
    for name, rounds in healthy_outputs(generation, HOSTS, heavy=True).items():
        host = healthy_fleet(generation, HOSTS).fleet.hosts[name]
        states = parse_completely(host, rounds)
        unknown = {subsystem for subsystem, state in states.items() if state not in ("known", "not_applicable")}
        without_tool = {subsystem for tool in host.missing_tools for subsystem in subsystems_by_tool[tool]}
        assert unknown - may_be_incomplete == without_tool, name


# Connection probes need configured servers, one host reads NSDB, and only some hosts ping the servers.
ON_SOME_HOSTS = {"topology.nsdb", "nsdb.remote_probes", "agent.nova_connect", "nsdb.cassandra_connect", "underlay.ping_servers"}
# Queries for one network or two VMs, and what needs Keystone, traffic or path probes.
NOT_GENERATED = {
    "bgp.paths",
    "overlay.path",
    "overlay.flow_sample",
    "api.keystone",
    "underlay.path_listener",
    "underlay.path_probes",
    *topology_readers.API_DETAILS,
}


@pytest.mark.parametrize("generation", GENERATIONS)
@pytest.mark.parametrize("hosts", [3, 8, HOSTS])
def test_each_host_has_one_output_for_each_command_that_a_run_sends_to_it(generation: Generation, hosts: int) -> None:
    fleet = healthy_fleet(generation, hosts).fleet
    all_parameters = {parameter: "x" for command in COMMANDS for parameter in command.needs}
    for name, rounds in healthy_outputs(generation, hosts).items():
        for round_number, outputs in enumerate(rounds, start=1):
            sent = {command.id for command in select(COMMANDS, fleet.hosts[name].groups, round_number, params=all_parameters)}
            answered = [output.command_id for output in outputs]
            assert set(answered) - ON_SOME_HOSTS == sent - ON_SOME_HOSTS - NOT_GENERATED, (name, round_number)
            assert len(answered) == len(set(answered))


@pytest.mark.parametrize("generation", GENERATIONS)
@pytest.mark.parametrize("hosts", [3, 8, HOSTS])
def test_exactly_one_host_reads_nsdb(generation: Generation, hosts: int) -> None:
    command_ids = [output.command_id for output in flattened(healthy_outputs(generation, hosts))]
    assert command_ids.count("topology.nsdb") == 1


@pytest.mark.parametrize("generation", GENERATIONS)
def test_every_read_only_command_has_generated_output_on_some_host(generation: Generation) -> None:
    """The exceptions run only on request: one network of a long table, flows between two VMs, zebra, and absent tools."""
    generated = {output.command_id for output in flattened(healthy_outputs(generation, HOSTS, heavy=True))}
    declared = {command.id for command in COMMANDS if command.effect == "reads"}
    assert declared - generated == {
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


@pytest.mark.parametrize("generation", GENERATIONS)
def test_the_same_seed_writes_the_same_bytes(generation: Generation, tmp_path: Path) -> None:
    def generated_files(name: str, seed: int) -> dict[Path, bytes]:
        record = tmp_path / name
        options = ["--hosts", "8", "--generation", generation, "--fault", "S34", "--lose", "0.1"]
        assert generate.main([*options, "--seed", str(seed), "--out", str(record)]) == 0
        return {path.relative_to(record): path.read_bytes() for path in record.rglob("*") if path.is_file()}

    first = generated_files("first", seed=7)
    assert generated_files("again", seed=7) == first
    assert generated_files("other", seed=8) != first


_PRINT_DIGEST = """
import hashlib, sys
sys.path[:0] = sys.argv[1:3]
from simulator import generate, write
from simulator.printers import flows
digest = hashlib.sha256()
for generation in ("legacy", "v5"):
    state = generate.fleet(16, generation, 11, ("C08",))[0]
    for name, rounds in write.host_outputs(state, lose=0.1, heavy=True):
        digest.update(repr((name, rounds)).encode("utf-8", "surrogateescape"))
    for line in flows.dump(state.fleet.of("gateway")[0]):
        digest.update(line.encode())
print(digest.hexdigest())
"""


def digest_in_another_process(**environment: str) -> str:
    """Generate two fleets in a new process with this environment, and return the digest of their output."""
    command = [sys.executable, "-c", _PRINT_DIGEST, str(ROOT / "testbed"), str(ROOT / ".build")]
    return subprocess.check_output(command, text=True, env={"PATH": os.environ["PATH"], **environment})


def test_the_output_does_not_depend_on_hash_order_locale_or_time_zone() -> None:
    in_utc = digest_in_another_process(PYTHONHASHSEED="1", LC_ALL="C", TZ="UTC")
    in_tokyo = digest_in_another_process(PYTHONHASHSEED="2", LC_ALL="C.UTF-8", TZ="Asia/Tokyo")
    assert in_utc == in_tokyo


def test_losing_a_tenth_of_the_evidence_always_times_out_the_same_commands() -> None:
    def timed_out() -> list[Output]:
        outputs = flattened(dict(write.host_outputs(healthy_fleet("v5", HOSTS), lose=0.1)))
        return [output for output in outputs if output.state == "timeout"]

    lost = timed_out()
    assert 0.05 < len(lost) / len(flattened(healthy_outputs("v5", HOSTS))) < 0.15
    assert timed_out() == lost


def test_the_addresses_of_the_largest_fleet_are_unique() -> None:
    hosts = layout.build(layout.MAX_HOSTS, "v5", seed=1).hosts.values()
    assert len({host.address for host in hosts}) == layout.MAX_HOSTS
    assert len({host.management for host in hosts}) == layout.MAX_HOSTS
