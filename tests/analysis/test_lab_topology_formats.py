# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The recorded healthy fleet stays healthy with its topology in the format of either MidoNet generation."""

from __future__ import annotations

import shutil
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis
from formats.rest import Api
from lab.fleet import load
from simulator.model import Generation
from simulator.printers import nsdb, rest, servers
from standin import nsdb_objects

from tests.support import ROOT

VERSION = load("demo").version
HEALTHY = Record.open(ROOT / "tests/inventories/demo-healthy")


class RecordedAgents:
    """A fake state for nsdb_objects.of, matching the recorded lab fleet."""

    def __init__(self, generation: Generation) -> None:
        self.fleet = load("demo", generation)
        self.names = {host.host_id: host.name for host in self.fleet.hosts.values()}

    def alive(self, _host_id: str) -> bool:
        return True

    def active(self, _host_id: str, _port: str) -> bool:
        return True

    def interfaces(self, host_id: str) -> list[dict[str, Any]]:
        host = self.fleet.hosts[self.names[host_id]]
        addresses = {"eth0": host.address("management"), "eth1": host.underlay_address}
        common = {"hostId": host_id, "status": 3, "mac": "02:00:00:00:00:01", "endpoint": "PHYSICAL"}
        return [{**common, "name": name, "addresses": [address]} for name, address in addresses.items()]

    def mac_table(self, _bridge: str) -> list[str]:
        return []

    def bgp_status(self, host_id: str, _port: str) -> str:
        """Return the recorded output of the gateway's BGP daemon."""
        return HEALTHY.outputs(self.names[host_id])["bgp.sessions", 1].stdout.partition("\n")[2]

    def learned(self, _host_id: str, _port: str) -> list[list[str]]:
        return [[prefix, self.fleet.hosts["rtr1"].address("uplink")] for prefix in self.fleet.upstream["advertise"]]


def api_host_outputs(generation: Generation, from_nsdb: bool) -> dict[str, str]:
    """Return an API host's output for this generation, by command ID."""
    api = Api(generation, nsdb_objects.of(load("demo", generation).topology(), RecordedAgents(generation)))
    collected = {"api.http": servers.api_http(True, generation)[0]}
    if from_nsdb:
        return collected | {"topology.rest": rest.brief_lists(api), "topology.nsdb": nsdb.snapshot(nsdb.tree(api.objects, generation))[0]}
    return collected | {
        "topology.rest": rest.lists(api),
        "topology.host_bindings": rest.host_bindings(api),
        "topology.subnets": rest.subnets(api),
        "topology.rules": rest.rules(api),
        "topology.neutron_copy": rest.neutron_copy(api),
    }


def change_release(record: Path, generation: Generation) -> None:
    """Replace the release that the packages and the collector report."""
    for name, old, new in (("agent.evidence", VERSION, load("demo", generation).version), ("host.json", '"v5"', f'"{generation}"')):
        for file in record.glob(f"hosts/*/{name}"):
            file.write_text(file.read_text().replace(old, new))


def replace_topology(record: Record, texts: dict[str, str]) -> None:
    """Remove the API host's snapshot of NSDB, and give the host these outputs by command ID."""
    host, outputs = record.host("api1"), record.outputs("api1")
    del outputs["topology.nsdb", 1]
    for command_id, text in texts.items():
        template = outputs.get((command_id, 1), outputs["topology.rest", 1])
        outputs[command_id, 1] = replace(template, command_id=command_id, stdout=text)
    for file in record.path.glob("hosts/api1/*.evidence"):
        file.unlink()
    for number in host.rounds:
        of_round = [output for output in outputs.values() if output.round == number]
        record.write_host_output("api1", host.groups, number, "complete", "", of_round)


@pytest.mark.parametrize("source", ["api", "nsdb"])
@pytest.mark.parametrize("generation", ["legacy", "v5"])
def test_the_healthy_demo_stays_healthy_with_its_topology_from_the_stand_ins(generation: Generation, source: str, tmp_path: Path) -> None:
    path = shutil.copytree(HEALTHY.path, tmp_path / "record")
    change_release(path, generation)
    replace_topology(Record.for_writing(path), api_host_outputs(generation, from_nsdb=source == "nsdb"))

    diagnosis = Analysis.open(path).diagnosis

    assert [cause["title"] for cause in diagnosis["causes"]] == []
    assert [warning["check"] for warning in diagnosis["warnings"]] == []
    assert diagnosis["tool_errors"] == []
