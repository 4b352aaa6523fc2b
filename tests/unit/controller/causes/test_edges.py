# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test the edges and traits that checks declare, in the roles and in an operator's file."""

from __future__ import annotations

import re
from pathlib import Path
from typing import get_args

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.check_config import (
    collection_checks,
    collection_edges,
    with_own_checks,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.causes import Edges
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.causes.finding_index import FindingIndex
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.causes.joins import JOINS
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.causes.partitions import probing_checks
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.check_files import mechanisms
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.check_files.definition import Join, Traits
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.schema import FileError
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.yaml_file import read_yaml

from tests.support import ROOT

OWN_CHECK = """\
checks:
  - id: site.mtu
    asserts: Links support jumbo frames.
    subjects: facts.links
    subject: {kind: link, name: name}
    fails_when: mtu < 9000
    message: "{name} has an MTU of {mtu}"
"""


def edges_with(tmp_path: Path, *lines: str) -> Edges:
    """Load OWN_CHECK with these additional lines, and return all edges, including the collection's."""
    path = tmp_path / "site.yml"
    path.write_text(OWN_CHECK + "".join(f"    {line}\n" for line in lines))
    _checks, edges = with_own_checks([(path, read_yaml(path))])
    return edges


def explains(keys: str) -> str:
    """Return the YAML of one edge with these keys."""
    return f"explains: [{{because: It does., {keys}}}]"


def when(condition: str) -> str:
    """Return the YAML of an edge to api.http with this condition."""
    return explains(f"checks: [api.http], join: same, when: [{condition}]")


def test_the_roles_declare_each_edge_at_its_cause_and_never_at_its_effect() -> None:
    assert [check.id for check in collection_checks() if check.definition.explained_by] == []


def test_the_reason_of_each_edge_is_a_whole_sentence() -> None:
    for edge in collection_edges():
        assert re.fullmatch(r"[A-Z].*\.", edge.because)


def test_each_mechanism_is_used_by_more_than_one_edge() -> None:
    """A mechanism is a named list of effects, and is only worth having if it is shared."""
    edges = [edge for check in collection_checks() for edge in check.definition.explains]
    for mechanism in mechanisms():
        users = [edge for edge in edges if mechanism in edge.through]
        assert len(users) > 1, mechanism


def test_a_check_file_may_name_exactly_the_implemented_joins() -> None:
    assert get_args(Join) == tuple(JOINS)


def test_the_guide_describes_every_join_and_trait() -> None:
    guide = (ROOT / "docs/reference/check-keys.md").read_text()
    undocumented = [key for key in (*JOINS, *Traits.__struct_fields__) if not re.search(f"`{key}[`:]", guide)]
    assert undocumented == []


def test_an_operator_s_check_may_be_a_cause_and_an_effect(tmp_path: Path) -> None:
    edges = edges_with(
        tmp_path,
        "explains: [{checks: [underlay.mtu.path], join: pair, because: Too small., when: [{cause: mtu, in: [1500]}]}]",
        "explained_by: [{checks: [underlay.link.bond], join: same, because: A member is missing., from_warning: true}]",
    )
    [outgoing] = [edge for edge in edges if edge.cause == "site.mtu"]
    [incoming] = [edge for edge in edges if edge.effect == "site.mtu"]
    assert (outgoing.effect, incoming.cause) == ("underlay.mtu.path", "underlay.link.bond")
    assert len(outgoing.on_cause) == 1
    assert not incoming.on_cause
    assert incoming.from_warning
    assert not outgoing.from_warning


def test_an_operator_s_check_may_have_traits_without_changing_those_of_the_collection(tmp_path: Path) -> None:
    edges = edges_with(tmp_path, "causes: {ruled_out_by: [underlay.mtu.path], shows_partition: {rank: 1.5}}")
    assert edges.traits["site.mtu"].ruled_out_by == ["underlay.mtu.path"]
    by_rank = probing_checks(FindingIndex([], edges.traits))
    assert by_rank[:2] == ["underlay.ping.peer", "site.mtu"]  # the ping has rank 1, and the next checks have rank 2
    assert "site.mtu" not in collection_edges().traits.having("ruled_out_by")


@pytest.mark.parametrize(
    ("line", "expected"),
    [
        ("explains: [api.http]", "explains[1]: is text, not a mapping"),
        ("explains: [{checks: [api.http], join: same}]", 'explains[1]: "because" is missing'),
        (explains("checks: [api.http]"), 'explains[1]: "join" is missing'),
        (explains("join: same"), 'explains[1]: "checks" is missing'),
        (explains("checks: [api.htp], join: same"), 'explains[1]: there is no check "api.htp" (did you mean "api.http"?)'),
        (explains("checks: [api.http], join: center"), '(did you mean "centre"?)'),
        (explains("checks: [api.http], join: same, wen: []"), 'unknown key "wen" (did you mean "when"?)'),
        (explains("checks: [site.mtu], join: same"), "a check cannot explain itself"),
        (explains("through: [timeout]"), 'there is no mechanism "timeout" (did you mean "timeouts"?)'),
        (explains("through: [timeouts], join: same"), '"through" replaces "checks" and "join"'),
        (when("{cause: speed, at_least: 1}"), 'explains[1]: needs the value "speed" from site.mtu, but its subject has no field "speed"'),
        (when("{effect: mtu, in: [1]}"), 'needs the value "mtu" from api.http'),
        (when("{match: mtu}"), 'needs the value "mtu" from api.http'),
        (when("{cause: mtu}"), "a condition needs one of cause, effect and one of in, not_in"),
        (when("{cause: mtu, in: []}"), "when[1].in: is empty"),
        (when("{failed: api.auth}"), '"failed" needs "where"'),
        (when("{failed: api.aut, where: cause.host}"), 'there is no check "api.aut"'),
        (when("{any: [{cause: mtu, in: [1]}, {effect: status, in: [fail]}]}"), "must look at one side"),
        ("explained_by: [{checks: [no.such], join: same, because: So.}]", 'explained_by[1]: there is no check "no.such"'),
        ("causes: {ruled_out_by: [no.such]}", 'ruled_out_by: there is no check "no.such"'),
        ("causes: {settings: [speed]}", 'causes.settings: needs the value "speed" from site.mtu'),
        ("causes: {split_by: speed}", 'causes.split_by: needs the value "speed" from site.mtu'),
        ("causes: {circumstantial: [speed]}", 'causes.circumstantial: needs the value "speed" from site.mtu'),
        ("report: {picture: clocks}", 'report.picture: needs the value "apart_s" from site.mtu'),
        ("report: {breaks: {dhcp: {speed: [10]}}}", 'report.breaks: needs the value "speed" from site.mtu'),
        ("report: {proof: {line: '{speed}'}}", 'report.proof.line: needs the value "speed" from site.mtu'),
        ("explained_by: [{through: [timeouts], because: So.}]", '"through" can only be used in "explains"'),
        ("causes: {conclusiv: true}", 'causes: unknown key "conclusiv" (did you mean "conclusive"?)'),
        ("report: [label]", "report: is a list, not a mapping"),
        ("causes: {conclusive: sometimes}", "conclusive: is text, not true or false"),
        (
            "causes: {needs_confirmation: {witnesses: {}, at_least: 1, confirmed_by: api.http, title: '{0.a}'}}",
            "only {host} and {witnesses}",
        ),
    ],
)
def test_a_mistake_is_refused_in_one_line_with_its_place(line: str, expected: str, tmp_path: Path) -> None:
    with pytest.raises(FileError) as caught:
        edges_with(tmp_path, line)
    assert str(caught.value).startswith(f"{tmp_path / 'site.yml'}:2: site.mtu: ")
    assert expected in str(caught.value)
    assert "\n" not in str(caught.value)


def test_a_cycle_through_the_collection_s_edges_is_refused(tmp_path: Path) -> None:
    """In the collection, zookeeper.disk explains zookeeper.mode, so these two edges close a cycle."""
    explained_by_mode = "explained_by: [{checks: [zookeeper.mode], join: same, because: So.}]"
    with pytest.raises(FileError, match=r"site.yml:2: site.mtu: checks explain each other in a cycle: .*zookeeper.disk -> "):
        edges_with(tmp_path, explains("checks: [zookeeper.disk], join: same"), explained_by_mode)


@pytest.mark.parametrize(("line", "layer"), [("", "underlay"), ("role: bgp", "topology"), ("layer: overlay", "overlay")])
def test_the_layer_follows_from_the_role_unless_it_is_given(line: str, layer: str, tmp_path: Path) -> None:
    """A site's check is in the layer underlay by default. The role bgp belongs to the layer topology."""
    path = tmp_path / "site.yml"
    path.write_text(f"{OWN_CHECK}    {line}\n")
    checks, _edges = with_own_checks([(path, read_yaml(path))])
    assert checks[-1].layer == layer
