"""What slices find against an older topology must be confirmed, and a newer one must not blame hosts that were asked before it."""

from __future__ import annotations

import shutil

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller import pipeline
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis import second_reading
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.rules import collection_checks
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.model import Evidence, Finding, Subject
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.merge import merge
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from simulator import generate

TOPOLOGY = (Evidence("zk", "topology.nsdb"),)


def port(host, status="fail"):
    return Finding("overlay.datapath.bound_ports", Subject("port", host, "tap1"), status, "overlay", "", evidence=TOPOLOGY)


def tunnel(host, peer, status="fail"):
    return Finding("overlay.tunnel.delivery", Subject("pair", host, peer=peer), status, "overlay", "", evidence=TOPOLOGY)


@pytest.fixture
def record(tmp_path):
    computes = {name: {"groups": ["compute"]} for name in ("c1", "c2", "c3")}
    return Record.create(tmp_path / "record", {"hosts": {"zk": {"groups": ["zookeeper"]}, **computes}})


@pytest.mark.parametrize(
    ("findings", "hosts"),
    [
        ([port("zk"), port("c1", "info")], None),
        ([port("c1")], ["c1", "zk"]),
        ([tunnel("c2", "c1")], ["c1", "c2", "zk"]),
        ([tunnel("c2", "c1", "unknown")], ["c1", "c2", "zk"]),
        ([tunnel("c2", "c1", "pass"), tunnel("c2", "of a missing slice", "unknown")], None),
        ([port("c1"), tunnel("c2", "c1")], ["c1", "c2", "zk"]),
    ],
)
def test_who_is_asked_again(record, findings, hosts):
    reading = second_reading.plan(record, collection_checks(), findings)
    assert (reading and reading["hosts"]) == hosts


def test_a_broken_rack_is_not_asked_again(tmp_path):
    computes = {f"c{number}": {"groups": ["compute"]} for number in range(60)}
    record = Record.create(tmp_path / "record", {"hosts": {"zk": {"groups": ["zookeeper"]}, **computes}})
    assert second_reading.plan(record, collection_checks(), [tunnel(name, "c0") for name in computes])["hosts"] == ["zk"]


def test_an_agent_on_a_server_is_asked_again_with_its_peer(record):
    record.update_manifest({"hosts": {**record.manifest["hosts"], "both": {"groups": ["api", "gateway"]}}})
    reading = second_reading.plan(record, collection_checks(), [tunnel("c1", "both", "unknown")])
    assert (reading["hosts"], reading["uncompared"]) == (["both", "c1", "zk"], [])


def test_tunnels_that_are_too_many_to_compare_do_not_pass(tmp_path, monkeypatch):
    monkeypatch.setattr(second_reading, "_MOST_PAIRED_HOSTS", 1)
    world, _expected = generate.fleet(10, "v5", 1, laid=())
    record = generate.write(world, tmp_path / "merged")
    reading = second_reading.plan(record, collection_checks(), [tunnel("compute01", "compute02", "unknown")])
    assert reading["hosts"] == []
    record.update_manifest({"second_reading": reading})
    verdict = pipeline.diagnose(record)["verdict"]
    assert (verdict["outcome"], verdict["exceeded"]) == ("incomplete", True)
    assert [gap["hosts"] for gap in verdict["not_checked"]] == [["compute01", "compute02"]]


@pytest.mark.parametrize(("before", "after"), [("pass", "info"), ("unknown", "unknown")])
def test_a_later_change_is_not_compared(record, before, after):
    confirmed = [port("c1"), tunnel("c2", "elsewhere")]
    record.update_manifest({"second_reading": second_reading.plan(record, collection_checks(), [*confirmed, port("c2", before)])})
    *kept, later = second_reading.without_later_changes(record, collection_checks(), [*confirmed, port("c2")])
    assert kept == confirmed
    assert later.status == after and later.message.startswith("not compared")


def test_a_host_that_is_asked_again_pings_the_peers_of_its_slice(tmp_path):
    world, _expected = generate.fleet(10, "v5", 1, laid=())
    part = generate.write(world, tmp_path / "slice")
    hosts = {name: entry for name, entry in part.manifest["hosts"].items() if name != "compute02"}
    shutil.rmtree(part.path / "hosts/compute02")
    part.update_manifest({"kind": "gather", "hosts": hosts})
    part = Record.open(part.path)
    in_slice = pipeline.plan(part).params["compute01"]["tunnel_peers"]
    merged, _notes = merge({"slice": part}, tmp_path / "merged")
    merged.update_manifest({"kind": "merge"})
    assert pipeline.plan(merged).params["compute01"]["tunnel_peers"] == in_slice
