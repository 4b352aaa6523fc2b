# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A seeded sample of the properties "more loss" and "more clutter" (tests/accuracy), and the faults that they have found."""

from __future__ import annotations

import re
from collections.abc import Callable
from typing import Any

import pytest
import yaml
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions import host as host_actions
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run import loaders, options
from simulator import clutter
from simulator.generate import fleet
from simulator.model import Fleet, Noise
from simulator.write import timed_out_by_chance

from tests.support import ROOT
from tests.support.fleets.cluttered import results
from tests.support.fleets.grading import affected_ports, diagnosed
from tests.support.fleets.loss_scales import SCALES, climb, milder_steps


def diagnosis_of(finish: Callable[[Fleet], object], *faults: str, ports: int = 0) -> dict[str, Any]:
    return diagnosed(fleet(10, "v5", 1, faults, laid=(), ports=ports, finish=finish)[0])[0]


# ---- more loss

_ABOUT_LOSS = re.compile(r"loss|(?<!')lost|drop|deliver|bad_ratio")  # 'lost' is the weight of a log message
# The checks that look like a rate of lost packets, and why they have no scale.
WITHOUT_SCALE = {
    "they count events, time or load": """
        agent.process.uptime bgp.session.stable nsdb.events.expired underlay.link.flaps underlay.link.bond underlay.ping.duplicates
        underlay.resource.cpu underlay.resource.iowait zookeeper.latency zookeeper.outstanding zookeeper.replica.data
        zookeeper.replica.progress zookeeper.ruok
    """,
    "they find a reason for loss, and not its rate": """
        agent.metadata.nova bgp.config overlay.tunnel.destination underlay.firewall.ports underlay.kernel.messages
    """,
    "the generated fleets have no fabric; test_fabric_faults.py has a model of one": "underlay.paths.delivery underlay.paths.fabric",
    "they watch a state": """
        bgp.watch.session nsdb.watch.session underlay.watch.link underlay.watch.process zookeeper.watch.answers zookeeper.watch.serving
    """,
    "they fail only if everything is lost": """
        bgp.uplink.replies connectivity.gateway.replies
    """,
}


def is_about_a_rate(check: dict[str, Any]) -> bool:
    conditions = " ".join(str(check.get(key, "")) for key in ("fails_when", "warns_when"))
    return "sample" in check or check.get("report", {}).get("rate", False) or bool(_ABOUT_LOSS.search(conditions))


def test_every_check_of_a_rate_has_a_scale() -> None:
    checks = [check for path in ROOT.glob("roles/*/checks.yml") for check in yaml.safe_load(path.read_text("utf-8"))["checks"]]
    rates = {check["id"] for check in checks if is_about_a_rate(check)}
    on_a_scale = {check for scale in SCALES.values() for check in scale.checks}
    assert rates - on_a_scale == set(" ".join(WITHOUT_SCALE.values()).split())
    assert {check["id"] for check in checks if "sample" in check} <= on_a_scale


@pytest.mark.parametrize("name", ["one path to a ZooKeeper server", "a watched path", "the taps of a host", "a path, one way"])
def test_total_loss_is_no_milder_than_half(name: str) -> None:
    steps = climb(SCALES[name], shares=(0.5, 1))
    assert (steps[0].outcome, milder_steps(steps)) == ("faults", [])


@pytest.mark.parametrize(("loses_pings", "times_out"), [(True, False), (False, True), (True, True)])
def test_one_path_to_a_server_is_lost_only_if_pings_and_connection_fail(loses_pings: bool, times_out: bool) -> None:
    def block(model: Fleet) -> None:
        server, edits = model.of("zookeeper")[0].address, model.of("compute")[0].edits
        if loses_pings:
            summary = rf"({server} ping statistics ---\n20 packets transmitted), 20 received, 0%"
            edits.append({"item": "underlay.ping_servers", "regex": [[summary, r"\1, 0 received, 100%"]]})
        if times_out:
            edits.append({"item": "nsdb.zookeeper_connect", "regex": [[f"({server} 2181) open", r"\1 timeout"]]})

    assert diagnosis_of(block)["verdict"]["exceeded"] == (loses_pings and times_out)


# ---- more clutter


@pytest.mark.parametrize(("faults", "seed"), [((), 1), (("S76",), 2)])
def test_clutter_changes_nothing(faults: tuple[str, ...], seed: int) -> None:
    tidy, cluttered = results(faults, "v5", seed, has_tenants=True)
    assert cluttered == tidy


def test_a_fault_that_lists_the_ports_of_a_host_does_not_affect_its_leftovers() -> None:
    leftovers = []
    diagnosis = diagnosis_of(lambda model: leftovers.extend(clutter.add_leftovers(model, 3)), "G12", ports=30)
    assert affected_ports(diagnosis)
    assert affected_ports(diagnosis).isdisjoint(vm.port for vm in leftovers)


@pytest.mark.parametrize(("errors", "cause"), [(1, "underlay.ping.quality"), (20, "underlay.link.errors")])
def test_a_stray_error_does_not_explain_lossy_paths(errors: int, cause: str) -> None:
    def count_errors(model: Fleet) -> None:
        [host] = [host for host in model.agents if host.lossy]
        counters = host.links[host.underlay].rx
        counters.more_packets, counters.more_errors = 100_000, errors

    assert [found["findings"][0]["check"] for found in diagnosis_of(count_errors, "S11")["causes"]] == [cause]


def test_generated_timeouts_are_retried_like_real_ones() -> None:
    commands = loaders.commands_of_run(options.read(options.HostOptions, {}, lambda value: value))
    commands = [command for command in commands if command.effect == "reads" and not command.after and command.id != "api.http"]
    ids = [command.id for command in commands]
    left_over = 0
    for seed in range(300):
        noise = Noise(seed, timeouts=0.03)
        first, second = ({command_id for command_id in ids if noise.times_out(command_id, attempt, 0)} for attempt in (1, 2))
        if any(command_id.startswith("topology.") for command_id in first) and len(first) > 2:
            continue  # the topology is read in a call of its own
        outputs = tuple(Output(command_id, state="timeout" if command_id in first else "ok") for command_id in ids)
        retried = {command.id for command in host_actions._timed_out_by_chance(commands, host_actions.HostOutput("partial", "", outputs))}
        assert set(timed_out_by_chance(noise, ids, 0)) == first - (retried - second)
        left_over += bool(retried & second)
    assert left_over
