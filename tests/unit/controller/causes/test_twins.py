# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A difference between failing and working twins becomes the title, and only then."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.causes import Surroundings, with_contrasts
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.causes.twins import link_states
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.causes.twins.factors import all_factors
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.causes.twins.settings import READERS
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.check_files.definition import FailureMode
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.model import Cause
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run import pipeline
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.rules import collection_edges
from broken_fleet import finding
from simulator import generate, inject, write

CASES = yaml.safe_load(Path(__file__).with_name("twins.yml").read_text("utf-8"))


def write_record(case: dict[str, Any], target: Path) -> Record:
    fault = inject.Fault("twins", "", case.get("hosts", {"A": "compute"}), tuple(case["simulator"]), {}, "")
    world, _expected = generate.fleet(14, "v5", 1, (fault,), oddity=case.get("oddity", ""))
    return write.write(world, target)


@pytest.mark.sweep
@pytest.mark.parametrize("name", CASES)
def test_generated_fleet(name: str, tmp_path: Path) -> None:
    case = CASES[name]
    diagnosis = pipeline.diagnose(write_record(case, tmp_path / "record"))
    weights = [difference["weight"] for cause in diagnosis["causes"] for difference in cause["differences"]]
    assert not diagnosis["tool_errors"]
    assert bool(diagnosis["causes"]) != case.get("healthy", False)
    assert diagnosis["verdict"]["exceeded"] != case.get("healthy", False)
    assert weights.count("cause") == ("title" in case)
    assert weights.count("candidate") == case.get("candidates", 0)
    if "title" in case:
        [cause] = diagnosis["causes"]
        assert cause["certainty"] == "inferred"
        assert case["title"] in cause["title"]
        assert case.get("fix", "") in cause["remedy"]


def _cause(mode: str, part: str, now: dict[str, Any], when_healthy: dict[str, Any] | None = None, **values: str) -> Cause:
    """The cause of a failure of host a. now, when_healthy: by host, the settings of its interfaces."""

    def reader(settings: dict[str, Any]) -> Any:
        return lambda host, source, _interfaces: settings.get(host, {}) if source == "underlay.ip_link" else {}

    surroundings = Surroundings(
        dict.fromkeys(now, ("compute",)), lambda host: dict.fromkeys(now[host], ("tunnel",)), reader(now), reader(when_healthy or {})
    )
    effect = Cause("an effect", (finding("underlay.link.drops", "fail", host="a", name=part, **values),))
    [cause] = with_contrasts([effect], {"underlay.link.drops": FailureMode([mode], reasons={"result": ["timeout"]})}, surroundings)
    return cause


def _queue(length: object) -> dict[str, Any]:
    return {"e": {"qlen": str(length)}}


def test_a_tap_is_held_against_the_other_taps_of_its_host() -> None:
    taps = {"a": {"tap1": {"qlen": "5"}, "tap2": {"qlen": "500"}}}
    assert _cause("tap", "tap1", taps).description == "a: tap1 has qlen 5 (500 on tap2)"
    assert _cause("tap", "tap2", taps).description == "an effect"


def test_the_last_of_many_working_hosts_refutes_a_difference() -> None:
    fleet = {"a": {"e": {"qdisc": "netem"}}, **{f"b{number}": {"e": {"qdisc": "mq"}} for number in range(200)}}
    assert "200 working hosts" in _cause("loss", "e", fleet).description
    assert _cause("loss", "e", {**fleet, "z": fleet["a"]}).description == "an effect"


@pytest.mark.parametrize("length", [500, 0, "many", "²"])
def test_a_value_that_is_only_different_is_no_title(length: object) -> None:
    assert _cause("loss", "e", {"a": _queue(length), "b": _queue(1000)}).description == "an effect"


def test_a_stated_reason_keeps_the_title() -> None:
    fleet = {"a": _queue(5), "b": _queue(1000)}
    assert _cause("loss", "e", fleet, result="refused").description == "an effect"
    assert _cause("loss", "e", fleet, result="timeout").description == "a: e has qlen 5 (1000 on b)"


def test_the_last_healthy_run_is_a_twin_too() -> None:
    assert _cause("loss", "e", {"a": _queue(5)}, {"a": _queue(1000)}).description == "a: e has qlen 5 (1000 in the last healthy run)"
    assert _cause("loss", "e", {"a": _queue(5), "b": _queue(1000)}, {"a": _queue(5)}).description == "an effect"


def test_every_factor_says_which_values_are_harmful() -> None:
    assert [factor.id for factor in all_factors() if bool(factor.harmful) == bool(factor.below)] == []


def test_a_name_from_a_host_is_one_word_of_a_command() -> None:
    cause = _cause("loss", "x;y", {"a": {"x;y": {"qdisc": "netem"}}, "b": {"e": {"qdisc": "mq"}}})
    assert "`tc qdisc del dev 'x;y' root`" in cause.remedy


def test_factors_and_checks_name_the_same_modes() -> None:
    of_checks = {mode for failure in collection_edges().traits.having("failure").values() for mode in failure.modes}
    assert {mode for factor in all_factors() for mode in factor.causes} == of_checks
    assert {source for factor in all_factors() for source in factor.sources} <= {*READERS, link_states.SOURCE}
