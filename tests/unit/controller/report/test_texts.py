"""Test the rules that all sentences of screens and reports follow."""

from __future__ import annotations

import ast
import re
from functools import cache

import field_names
import printed_commands
import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller import COLLECTION, texts
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.check_config import collection_checks
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.check_files.definition import Sentence
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.checks.expression import Frame, Scope
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.checks.schema import ValueShape
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.checks.template import compile_template
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.check_details import CheckDetails
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.texts.shell import Command, advice

SCOPE = Scope({"name": ValueShape({"type": ["string", "null"]})}, {})


def test_every_check_has_a_label_of_its_own() -> None:
    """A check without a label would be shown by its ID."""
    details = CheckDetails()
    labels = {check.id: details.label(check.id) for check in collection_checks()}
    assert [check_id for check_id, label in labels.items() if label == check_id] == []
    assert len(set(labels.values())) == len(labels)


@cache
def templates() -> list[tuple[str, str]]:
    """Return each f-string and template string of the controller as (the function that renders it, its text with {expression:format})."""
    found = []
    for path in (COLLECTION / "plugins/plugin_utils").rglob("*.py"):
        tree = ast.parse(path.read_text())
        callers = {argument: ast.unparse(call.func) for call in ast.walk(tree) if isinstance(call, ast.Call) for argument in call.args}
        for node in ast.walk(tree):
            if isinstance(node, ast.JoinedStr | ast.TemplateStr):
                renderer = callers.get(node, "") if isinstance(node, ast.TemplateStr) else f"an f-string in {path.name}"
                found.append((renderer, "".join(map(text_of, node.values))))
    return found


def text_of(part: ast.expr) -> str:
    if isinstance(part, ast.Constant):
        return part.value.replace("{", "")

    name = re.split(r"\W+", ast.unparse(part.value).strip("')]"))[-1]
    return f"{{{name}:{''.join(map(text_of, part.format_spec.values))}}}" if part.format_spec else f"{{{name}}}"


def test_every_template_string_is_rendered() -> None:
    assert {renderer for renderer, _text in templates() if "f-string" not in renderer} == {"sentence", "advice"}


def test_every_noun_that_is_counted_has_the_right_plural() -> None:
    nouns = {noun for renderer, text in templates() if renderer == "sentence" for noun in re.findall(r"{\w*:([A-Za-z ]+)}", text)}
    assert {"host", "command"} <= nouns
    plurals = [texts.count(2, noun) for noun in nouns]
    assert [plural for plural in plurals if re.search(r"(s|x|ch|sh|[^aeou]y)s$", plural)] == []


def test_only_advice_puts_a_value_into_a_command() -> None:
    """Any other way would leave it unquoted. The two exceptions are a span of Markdown and a regular expression."""
    with_value = {renderer for renderer, text in templates() if any("{" in command for command in text.split("`")[1::2])}
    assert with_value == {"advice", "an f-string in markdown.py", "an f-string in containers.py"}


def test_no_check_puts_free_text_in_brackets() -> None:
    """Such a text may have brackets of its own."""
    bracketed = re.compile(r"\([^()\n]*\{\w*(?:why|reason|detail|failure|gaps|message|title)\}")
    assert [found for path in COLLECTION.glob("roles/*/checks/*.yml") for found in bracketed.findall(path.read_text())] == []


def test_a_sentence_is_the_first_alternative_without_an_empty_value() -> None:
    def hosts_in(number: int, rack: str) -> str:
        return texts.sentence(t"{number:host} in {rack}", t"{number:host}", t"nobody")

    assert [hosts_in(1200, "r1"), hosts_in(1, ""), hosts_in(0, "r1")] == ["1,200 hosts in r1", "1 host", "nobody"]


@pytest.mark.parametrize(
    ("name", "expected"),
    [
        ("eth1", "`ifup eth1` for eth1"),
        ("eth;x", "`ifup 'eth;x'` for eth;x"),
        (6677, "`ifup 6677` for 6,677"),
        ("`a", "`ifup ''\"'\"'a'` for 'a"),
    ],
)
def test_advice_quotes_a_value_only_in_a_command(name: object, expected: str) -> None:
    assert advice(t"`ifup {name}` for {name}") == expected


def test_advice_keeps_what_has_been_quoted() -> None:
    command = Command.of("ifup", "a b")
    fix = advice(t"Run `{command}`.")
    assert advice(t"{fix:remedy} See `{'a b':verbatim}`.") == "Run `ifup 'a b'`. See `a b`."


@pytest.mark.parametrize(
    ("text", "is_nested"), [("a (b (c) d)", True), ("a (b [c])", True), ("(a) (b)", False), ('(a "(b)")', False), ("(`a (b)`)", False)]
)
def test_nested_brackets_are_noticed_outside_quotations_and_commands(text: str, is_nested: bool) -> None:
    assert any(printed_commands.nested_brackets({"causes": [{"title": text}]})) == is_nested


@pytest.mark.parametrize(
    ("name", "remedy"),
    [
        ("eth1", "Run `ifup eth1` for eth1."),  # not lo, so the second sentence applies
        ("lo", "Leave it."),
        (None, "Find the interface."),  # only the last sentence needs no name
        ("a;b", "Run `ifup 'a;b'` for a;b."),  # quoted for the shell inside the command
        ("`b`", """Run `ifup ''"'"'b'"'"''` for 'b'."""),  # backticks become apostrophes, which are then quoted
    ],
)
def test_a_fix_is_the_first_sentence_that_applies_and_its_values_cannot_add_commands(name: str | None, remedy: str) -> None:
    """A sentence applies if its condition holds and its values are known."""
    sentences = [Sentence(when="name == 'lo'", text="Leave it."), "Run `ifup {name}` for {name}.", "Find the interface."]
    assert compile_template(sentences, SCOPE, has_commands=True).render(Frame({"name": name}, {})) == remedy


@pytest.mark.parametrize(
    ("name", "label"), [("host_id", "host"), ("hostId", "host"), ("port_ids", "ports"), ("fixed_ips", "fixed IPs"), ("enable_dhcp", "DHCP")]
)
def test_a_field_is_named_in_words(name: str, label: str) -> None:
    assert texts.field_label(name) == label


def test_the_names_of_fields_are_noticed_outside_commands() -> None:
    text = "no fleet.ensemble.has_quorum; it had host_id gw1. Run `grep router_id zoo.cfg`."
    assert field_names.names_in(text) == ["fleet.ensemble.has_quorum", "host_id"]


def test_a_check_whose_fix_sends_the_operator_to_nova_also_uses_nova_s_state_if_it_is_known() -> None:
    sending_to_nova = [check for check in collection_checks() if "openstack server show" in str(check.definition.remedy)]
    assert sending_to_nova
    assert [check.id for check in sending_to_nova if "in_nova" not in check.paths] == []
