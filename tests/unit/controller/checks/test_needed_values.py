# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test that the values which readers need from a finding are declared, documented, and stored whatever the check's wording reads."""

from __future__ import annotations

import ast
import importlib
import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible_collections.midonet.diagnostics.plugins.plugin_utils import _controller
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.check_config import collection_checks
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.check_files import role_files
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.check_files.needed_values import KNOWN_VALUES
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.checks import Check, CheckError, evaluate, load, load_checks
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.checks.template import compile_template
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.model import Finding
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.report.pictures import _clock_histogram

CONTROLLER = Path(_controller.__file__).parent
STORAGE_BY_NAME = {name: known.storage for known in KNOWN_VALUES for name in known.names}

# ---- what a finding stores

ROUTE_CHECK = {
    "id": "site.route",
    "asserts": "The route exists.",
    "subjects": "fleet.routes",
    "subject": {"kind": "route"},
    "fails_when": "missing",
    "message": "the route is missing",
}
ROUTE = {"missing": True, "link": "eth1", "metric": 100, "gateway": None, "sample_hosts": "a"}
ROUTE_SCHEMA = {"type": "object", "properties": {name: {} for name in ROUTE}}
SCHEMAS = {"facts": {"type": "object"}, "fleet": {"type": "object", "properties": {"routes": ROUTE_SCHEMA}}}


def write_check(path: Path, check: dict[str, Any]) -> Path:
    """Write a file with one check, and return its path."""
    path.write_text(yaml.safe_dump({"checks": [check]}))
    return path


def finding_of_route(tmp_path: Path, **keys: Any) -> Finding:
    """Evaluate ROUTE_CHECK, with these keys added, on the missing ROUTE."""
    checks = load_checks([write_check(tmp_path / "route.yml", ROUTE_CHECK | keys)], SCHEMAS)
    [finding] = evaluate(checks, [], {"routes": ROUTE})
    return finding


def edge_when(condition: dict[str, Any]) -> list[dict[str, Any]]:
    """Return a list with one edge that involves site.route, and has this condition."""
    return [{"checks": ["site.route"], "join": "same", "because": "It does.", "when": [condition]}]


@pytest.mark.parametrize(
    "keys",
    [
        {"causes": {"split_by": "metric"}},
        {"causes": {"per_path": {"metric": [100]}}},
        {"report": {"proof": {"look_for": "{metric}"}}},
        {"explains": edge_when({"cause": "metric", "at_least": 1})},
        {"explains": edge_when({"any": [{"cause": "metric", "at_least": 1}, {"cause": "no_such_field", "in": [1]}]})},
        {"explained_by": edge_when({"match": "metric", "or_missing": True})},
    ],
    ids=str,
)
def test_a_field_that_a_key_names_is_stored_although_no_text_reads_it(keys: dict[str, Any], tmp_path: Path) -> None:
    assert finding_of_route(tmp_path, **keys).values == {"missing": True, "metric": 100}


def test_an_edge_in_a_later_file_makes_a_loaded_check_store_its_field(tmp_path: Path) -> None:
    """An operator's edge may test a field that the collection's check would not store by itself."""
    loaded = load_checks([write_check(tmp_path / "route.yml", ROUTE_CHECK)], SCHEMAS)
    later_check = ROUTE_CHECK | {"id": "site.later", "explains": edge_when({"effect": "metric", "at_least": 1})}
    route_check, _later = load_checks([write_check(tmp_path / "later.yml", later_check)], SCHEMAS, loaded)
    [finding] = evaluate([route_check], [], {"routes": ROUTE})
    assert finding.values["metric"] == 100


def test_a_field_that_the_message_shows_is_stored(tmp_path: Path) -> None:
    assert finding_of_route(tmp_path, message="metric {metric}").values["metric"] == 100


def test_a_message_cannot_store_a_field_that_the_search_for_causes_reads(tmp_path: Path) -> None:
    """The value `link` joins findings to their causes, and rewording a message must not change those."""
    assert "link" not in finding_of_route(tmp_path, message="no route on {link}").values


def test_the_key_keeps_stores_a_field_that_the_search_for_causes_reads(tmp_path: Path) -> None:
    assert finding_of_route(tmp_path, keeps=["link"]).values["link"] == "eth1"


def test_a_needed_field_that_is_null_is_not_stored(tmp_path: Path) -> None:
    """ROUTE has no gateway. Among a finding's values, a null would mean that evidence is missing."""
    edges = edge_when({"effect": "gateway", "in": ["192.0.2.1"]})
    assert "gateway" not in finding_of_route(tmp_path, explained_by=edges, message="no route via {gateway}").values


def test_a_check_that_keeps_sample_hosts_must_also_keep_sample_addresses(tmp_path: Path) -> None:
    with pytest.raises(CheckError, match=r'site\.route: keeps: needs the value "sample_addresses"'):
        finding_of_route(tmp_path, keeps=["sample_hosts"])


# ---- the collection's checks


@pytest.fixture(scope="module")
def worded_checks() -> dict[str, Check]:
    """Load the collection's checks as they are."""
    return {check.id: check for check in collection_checks()}


@pytest.fixture(scope="module")
def wordless_checks() -> dict[str, Check]:
    """Load the collection's checks with a constant in place of every message and remedy."""
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(load, "compile_template", lambda _text, scope, has_commands: compile_template("constant", scope, has_commands))
        return {check.id: check for check in load_checks(role_files())}


def test_a_clock_that_is_ahead_is_drawn_as_ahead_whatever_its_message_says(wordless_checks: dict[str, Check]) -> None:
    clock = {"host": "compute1", "apart_s": 3.97, "ahead": True}
    findings = evaluate([wordless_checks["underlay.time.fleet"]], [], {"clocks": [clock]})
    [outlier] = _clock_histogram(findings)["outliers"]
    assert outlier.detail == "+3.97 s"


def test_no_check_uses_a_reserved_name_only_in_its_texts(worded_checks: dict[str, Check], wordless_checks: dict[str, Check]) -> None:
    """Such a value would not be stored, although its check probably means the engine to use it. The check should list it in `keeps`."""
    for check in worded_checks.values():
        only_in_texts = check.paths - wordless_checks[check.id].paths
        assert not only_in_texts & check.reserved_names, check.id


def test_the_wording_does_not_decide_which_checks_compare_hosts(worded_checks: dict[str, Check], wordless_checks: dict[str, Check]) -> None:
    for check in worded_checks.values():
        assert check.reads_fleet == wordless_checks[check.id].reads_fleet, check.id


# ---- the table of names

# The functions that look up a name which a check declares, for example in an edge. needs_of() must yield each such name.
READERS_OF_DECLARED_NAMES = {
    "commands._target_hosts",
    "comparison._changed_values",  # it only lists what differs
    "conditions.value_of",
    "finding_index.hosts_of",
    "finding_index.members",
    "grouping._kind_of_fault",
    "grouping._value_text",
    "impact._has_values",
    "commands._proof_for",
    "commands._fill_placeholders",
    "problems._claims",
    "root_causes._unusual_value",
    "unevaluated._needs_unknown_value",
}
# These packages come before the findings, so their `values` are something else.
PACKAGES_WITHOUT_FINDINGS = {"fleet", "inventory", "network", "topology"}


def is_values_of_finding(node: ast.expr, aliases: set[str]) -> bool:
    """Return whether an expression is `finding.values`, `entry["values"]`, `proof_values(entry)` or a variable that holds one."""
    return bool(re.fullmatch(r".*\.values|.*\['values'\]|proof_values\(.*\)", ast.unparse(node))) or ast.unparse(node) in aliases


def keys_looked_up(function: ast.FunctionDef) -> Iterator[ast.expr]:
    """Yield the expression for each key that a function looks up in a finding's values."""
    aliases: set[str] = set()
    for node in ast.walk(function):
        match node:
            case ast.Assign(targets=[ast.Tuple(elts=targets)], value=ast.Tuple(elts=sources)):
                pairs = zip(targets, sources, strict=True)
                aliases.update(ast.unparse(target) for target, source in pairs if is_values_of_finding(source, aliases))
            case ast.Assign(targets=[target], value=source) if is_values_of_finding(source, aliases):
                aliases.add(ast.unparse(target))
            case (
                ast.Call(func=ast.Attribute(value=values, attr="get"), args=[key, *_])
                | ast.Subscript(value=values, slice=key, ctx=ast.Load())
                | ast.Compare(left=key, ops=[ast.In() | ast.NotIn()], comparators=[values])
            ) if is_values_of_finding(values, aliases):
                yield key


def names_of_key(key: ast.expr, function: ast.FunctionDef, constants: dict[str, Any]) -> tuple[str, ...]:
    """Return the names that a key can be: a literal, a constant, or the variable of a loop over those. Empty for any other key."""
    loops = [node for node in ast.walk(function) if isinstance(node, ast.comprehension | ast.For)]
    source = next((loop.iter for loop in loops if ast.unparse(loop.target) == ast.unparse(key)), key)
    if isinstance(source, ast.Name):
        value = constants.get(source.id, ())
    else:
        value = ast.literal_eval(source) if isinstance(source, ast.Constant | ast.Tuple) else ()
    return (value,) if isinstance(value, str) else tuple(value)


@pytest.fixture(scope="module")
def lookups() -> list[tuple[str, tuple[str, ...]]]:
    """List ("module.function", names) for each place at which the controller looks up a value of a finding."""
    found = []
    for path in sorted(CONTROLLER.rglob("*.py")):
        parts = path.relative_to(CONTROLLER).with_suffix("").parts
        source = path.read_text("utf-8")
        if parts[0] in PACKAGES_WITHOUT_FINDINGS or not re.search(r'\.values[^(]|\["values"\]|proof_values', source):
            continue
        constants = vars(importlib.import_module(".".join([_controller.__name__, *parts])))
        for function in ast.walk(ast.parse(source)):
            if isinstance(function, ast.FunctionDef):
                found += [(f"{path.stem}.{function.name}", names_of_key(key, function, constants)) for key in keys_looked_up(function)]
    return found


def test_known_values_lists_exactly_the_names_that_the_code_looks_up(lookups: list[tuple[str, tuple[str, ...]]]) -> None:
    looked_up = {name for _function, names in lookups for name in names}
    only_written = {name for name, storage in STORAGE_BY_NAME.items() if storage == "added"}
    assert looked_up | only_written == STORAGE_BY_NAME.keys()


def test_only_the_listed_functions_look_up_a_value_by_a_computed_name(lookups: list[tuple[str, tuple[str, ...]]]) -> None:
    assert {function for function, names in lookups if not names} == READERS_OF_DECLARED_NAMES


def test_the_manual_lists_each_name_and_how_it_is_stored() -> None:
    manual = (Path(__file__).parents[4] / "docs/reference/check-keys.md").read_text("utf-8")
    section = manual.partition("\n## Values\n")[2].partition("\n## ")[0]
    rows = re.findall(r"^\| (`.*?`) \| (.*?) \|", section, re.MULTILINE)
    documented = {name.strip("`"): storage for names, storage in rows for name in names.split(", ")}
    assert documented == STORAGE_BY_NAME
