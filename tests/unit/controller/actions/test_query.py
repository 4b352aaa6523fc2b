# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test the results of the `query` option and its one-line error messages."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions import query
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.errors import UserError

PORT = {"name": {"type": "string"}, "number": {"type": "integer"}, "dropped": {"type": ["integer", "null"]}}
SCHEMA = {
    "properties": {
        "datapath": {
            "type": ["object", "null"],
            "properties": {"flows": {"type": "integer"}, "ports": {"type": "array", "items": {"type": "object", "properties": PORT}}},
        }
    }
}
PORTS = [{"name": "tap2", "number": 2, "dropped": 1}, {"name": "tap1", "number": 1, "dropped": 0}]
FACTS = {"datapath": {"flows": 7, "ports": PORTS}}


@pytest.mark.parametrize(
    ("text", "value"),
    [
        ("datapath.flows", 7),
        ("datapath.ports[?dropped > `0`].name", ["tap2"]),
        ("datapath.ports[*].{n: name, all: [name, number]} | [0].n", "tap2"),
        ("sort_by(datapath.ports, &number)[0].name", "tap1"),
        ("max_by(datapath.ports, &number).name", "tap2"),
        ("length(datapath.ports[:1])", 1),
        ("datapath.ports[].[name][]", ["tap2", "tap1"]),
        ("datapath.*", [7, PORTS]),
        ("datapath.ports[?name == 'x' || !(number == `2`)] | [].number", [1]),
    ],
)
def test_a_query_returns_the_value_of_its_jmespath_expression(text, value):
    assert query.Query(text, SCHEMA).result(FACTS) == {"result": value}


@pytest.mark.parametrize(
    ("text", "message"),
    [
        ("datapath.ports[", "syntax error at character"),
        ("a b", "syntax error at character 3 of 'a b'"),
        ("datapaht.ports", 'there is no field datapaht (did you mean "datapath"?)'),
        ("datapath.ports[].nam", 'there is no field nam (did you mean "name"?)'),
        ("datapath.ports[?droped > `0`]", "there is no field droped"),
        ("sort_by(datapath.ports, &numbr)", "there is no field numbr"),
        ("datapath.ports[].{n: name} | [0].name", "there is no field name"),
        ("datapath.ports.name", "write [].name"),
        ("nonsense(datapath)", "Unknown function: nonsense()"),
        ("abs(datapath)", "In function abs(), invalid type"),
    ],
)
def test_a_mistake_in_a_query_is_explained_in_one_line(text, message):
    with pytest.raises(UserError, match=r"^query: ") as raised:
        query.Query(text, SCHEMA).result(FACTS)
    assert message in str(raised.value)
    assert "\n" not in str(raised.value)


def test_a_querys_result_includes_about_only_for_facts_that_are_not_fully_known():
    known, partial = {"state": "known"}, {"state": "partial"}
    selector = query.Query("a", {})
    assert selector.result({"a": 1, "about": known}) == {"result": 1}
    assert selector.result({"a": 1, "about": partial}) == {"result": 1, "about": partial}
    assert selector.result({"a": 1, "about": {"a": known, "b": partial}}) == {"result": 1, "about": {"b": partial}}


@pytest.mark.parametrize(
    ("module", "field"),
    [("bgp_info", "bgp.routers[].peers[].state"), ("host_bindings_info", "bindings[].port"), ("flows_info", "dump.flows")],
)
def test_a_query_is_checked_against_the_documentation_of_its_module(module, field):
    schema = query.documented_schema(module)
    query.Query(field, schema)
    with pytest.raises(UserError, match="no field"):
        query.Query(f"{field}_misspelt", schema)


@pytest.mark.parametrize(
    ("text", "fields"),
    [
        ("topology.hosts[?alive].id", {"hosts"}),
        ("topology | zones[0].members[].address", {"zones"}),
        ("[length(topology.hosts), sort_by(topology.zones, &name)]", {"hosts", "zones"}),
        ("topology.{a: hosts, b: vips || pools}", {"hosts", "vips", "pools"}),
        ("topology", None),
        ("topology.*", None),
        ("keys(topology)", None),
        ("topology.hosts || @", None),
        ("[topology.hosts, about]", None),
        ("[topology][0].hosts", None),
        ("`1`", None),
    ],
)
def test_an_expression_that_can_see_other_fields_needs_them_all(text, fields):
    assert query.Query(text, {}).fields("topology") == fields
