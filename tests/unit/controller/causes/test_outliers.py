# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What sets a host apart: faults that no check knows, in generated fleets; and the kinds of the facts."""

from __future__ import annotations

import sys
from collections.abc import Callable, Iterator
from fnmatch import fnmatchcase
from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.facts import HostFacts
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.causes import outliers
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.model import Cause
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run import pipeline
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.schema import schema_of
from broken_fleet import finding

sys.path.insert(0, str(Path(__file__).resolve().parents[4] / "testbed"))
from simulator import layout, traps
from simulator.model import Host
from simulator.simulate import world
from simulator.write import write


def half_duplex(host: Host) -> None:
    host.links[host.underlay].duplex = "Half"


def no_memory(host: Host) -> None:
    host.machine.available_ratio = 0.01


def stolen_time(host: Host) -> None:
    host.machine.steal = 0.6


def new_message(host: Host) -> None:
    host.machine.kernel_log = [(600, "ixgbe 0000:04:00.1: overheat sensor tripped, throttling queues")]


@pytest.mark.parametrize(
    ("fault", "text"),
    [(half_duplex, "duplex Half"), (no_memory, "memory: available 1.0 %"), (stolen_time, "steal 60.0 %"), (new_message, "overheat sensor")],
)
def test_a_fault_that_no_check_knows_is_shown_beside_its_effect(fault: Callable[[Host], None], text: str, tmp_path: Path) -> None:
    fleet = layout.build(14, "v5", 1)
    traps.lay(fleet, tuple(traps.TRAPS))
    host = fleet.hosts["compute01"]
    assert host.agent
    host.agent.running = False
    fault(host)
    write(world(fleet), tmp_path / "record")
    [cause] = pipeline.diagnose(Record.open(tmp_path / "record"))["causes"]
    assert [one["check"] for one in cause["findings"]] == ["agent.process.midolman"]
    assert {one["host"] for one in cause["differences"]} == {"compute01"}
    assert any(text in one["text"] for one in cause["differences"])


def test_further_peers_are_read_only_where_the_first_ones_differ() -> None:
    asked = []

    def features_of(host: str, only: Any) -> outliers.Features:
        asked.append(only)
        mtu, release = outliers.Place("links", "", "mtu"), outliers.Place("kernel", "", "release")
        return {mtu.parent: True, mtu: 1400 if host == "odd" else 1500, release.parent: True, release: "4.4"}

    [difference] = outliers.differences(["odd"], [f"peer{number}" for number in range(20)], [], features_of)
    assert asked == [None] * 9 + [{"links"}] * 12
    assert "20" in difference.text


def _features(values: dict[outliers.Place, Any]) -> outliers.Features:
    return {**{outliers.Place(place.path): True for place in values}, **{place.parent: True for place in values}, **values}


def _lines(odd: dict[outliers.Place, Any], usual: dict[outliers.Place, Any], peers: int = 6, depends_on: tuple = ()) -> list[str]:
    effect = outliers.Effect(depends_on)
    names = [f"peer{number}" for number in range(peers)]
    found = outliers.differences(["odd"], names, [], lambda host, _only: _features(odd if host == "odd" else usual), effect=effect)
    return [difference.text for difference in found]


def test_the_subsystem_of_the_effect_comes_first() -> None:
    mtu, heap = outliers.Place("links", "eth1", "mtu"), outliers.Place("agent", "", "config.max_heap")
    odd, usual = {mtu: 1400, heap: "64M"}, {mtu: 1500, heap: "2G"}
    assert "mtu" in _lines(odd, usual, depends_on=("resources", "network"))[0]
    assert "heap" in _lines(odd, usual, depends_on=("resources", "agent"))[0]


def test_what_proves_nothing_is_left_out() -> None:
    mtu, setting = outliers.Place("links", "eth1", "mtu"), outliers.Place("agent.config:", "midolman.conf", "servers")
    ratio, line = outliers.Place("processors", "", "delta.softirq_ratio"), outliers.Place("underlay.kernel_log:", "reset")
    assert _lines({mtu: 1400}, {mtu: 1500}, peers=2)
    assert _lines({mtu: 1400}, {mtu: 1500}, peers=1) == []
    assert _lines({setting: "***"}, {setting: "zk1"}) == []
    assert _lines({ratio: 0.7}, {ratio: 0.6}) == []
    by_host = {"odd": 1, "a": 2, "b": 2, "c": 3}
    assert outliers.differences(["odd"], list("abc"), [], lambda host, _only: _features({mtu: str(by_host[host])})) == ()
    assert _lines({line: "reset"}, {line.parent: True})
    assert _lines({line: ""}, {line.parent: True}) == []


def test_what_has_changed_since_all_was_well(tmp_path: Path) -> None:
    """Also on the one server of its kind, which nobody can be compared with."""

    def record(name: str, *changes: Callable[[Host], None]) -> Record:
        fleet = layout.build(14, "v5", 1)
        for change in changes:
            change(fleet.hosts["compute01"])
        write(world(fleet), tmp_path / name)
        return Record.open(tmp_path / name)

    def stopped(host: Host) -> None:
        assert host.agent
        host.agent.running = False

    before, after = record("before"), record("after", stopped, half_duplex)
    after.update_manifest({"last_healthy": str(before.path)})
    [cause] = pipeline.diagnose(after)["causes"]
    assert any("duplex Half" in one["text"] and one["text"].endswith("Full in the last healthy run") for one in cause["differences"])
    place = outliers.Place("links", "eth1", "mtu")
    features, once = {place.parent: True, place: 1400}, {place.parent: True, place: 9000}
    [difference] = outliers.differences(["only"], [], [], lambda _host, _logs: features, lambda _host: once)
    assert difference.text == "links eth1: mtu 1,400; 9,000 in the last healthy run"
    assert outliers.differences(["only"], [], [], lambda _host, _logs: features, lambda _host: features) == ()


def test_only_a_host_with_nothing_but_an_effect_is_compared() -> None:
    effects = {"underlay.ping.peer"}
    lost = [finding("underlay.ping.peer", "fail", kind="pair", host=host, peer="a") for host in "bc"]
    assert outliers.suspected(Cause("", tuple(lost)), effects) == ["a"]
    assert outliers.suspected(Cause("", tuple(lost), folded="partition"), effects) == []
    assert outliers.suspected(Cause("", (finding("underlay.link.carrier", "fail", host="a"),)), effects) == []


def test_peers_are_hosts_of_the_same_groups_and_others_where_they_are_few() -> None:
    groups = {**{f"c{number}": ("compute",) for number in range(200)}, "z1": ("zookeeper",), "z2": ("zookeeper",)}
    alike, others = outliers.peers(["c0"], groups)
    assert (set(alike) <= set(groups) - {"c0", "z1", "z2"}, len(alike) <= outliers.MOST_PEERS, others) == (True, True, [])
    alike, others = outliers.peers(["z1"], groups)
    assert (alike, len(others) <= outliers.MOST_PEERS) == (["z2"], True)


def properties(schema: dict[str, Any], path: str = "") -> Iterator[str]:
    if path:
        yield path
    inner = schema.get("items", schema)
    for name, one in inner.get("properties", {}).items():
        yield from properties(one, f"{path}.{name}" if path else name)


def test_each_pattern_of_the_kinds_fits_a_fact() -> None:
    document = yaml.safe_load(Path(outliers.__file__).with_name("kinds.yml").read_text("utf-8"))
    known = set(properties(schema_of(HostFacts)))
    patterns = [(kind, pattern) for entry in document for kind, some in entry.items() for pattern in some]
    assert {kind for kind, _pattern in patterns} <= {"identity", "name", "seen", "load", "state", "setting"}
    assert [pattern for _kind, pattern in patterns if not any(fnmatchcase(one, pattern) for one in known)] == []
