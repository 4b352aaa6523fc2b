"""Test the file that holds the wording of screens and reports."""

from __future__ import annotations

import re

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

SCOPE = Scope({"name": ValueShape({"type": ["string", "null"]})}, {})


def test_every_check_has_a_label_of_its_own() -> None:
    """A check without a label would be shown by its ID."""
    details = CheckDetails()
    labels = {check.id: details.label(check.id) for check in collection_checks()}
    assert [check_id for check_id, label in labels.items() if label == check_id] == []
    assert len(set(labels.values())) == len(labels)


def source_texts() -> list[str]:
    """Return the text of each Python file and template of the plugins."""
    return [path.read_text() for path in (COLLECTION / "plugins").rglob("*") if path.suffix in (".py", ".j2")]


def test_every_noun_that_is_counted_has_its_plural_in_the_catalogue() -> None:
    count_call = re.compile(r"""(?<![\w.])count\([^,\n]+, ["']([a-z ]+)["']\)""")  # such as count(number, "host")
    counted_placeholder = re.compile(r"{\w+:([a-z ]+)}")  # such as {number:host}
    nouns = {noun for source in source_texts() if "count(" in source for noun in count_call.findall(source)}
    nouns.update(counted_placeholder.findall(str(texts.catalogue())))
    assert {"host", "command"} <= nouns, "the patterns no longer find the uses"
    assert nouns <= texts.catalogue()["nouns"].keys()


def test_no_template_puts_free_text_in_brackets() -> None:
    """Such a text may have brackets of its own."""
    files = [*COLLECTION.glob("roles/*/checks/*.yml"), *COLLECTION.glob("plugins/**/en.yml")]
    bracketed = re.compile(r"\([^()\n]*\{\w*(?:why|reason|detail|failure|gaps|message|title)\}")
    assert [found for path in files for found in bracketed.findall(path.read_text())] == []


@pytest.mark.parametrize(
    ("text", "is_nested"), [("a (b (c) d)", True), ("a (b [c])", True), ("(a) (b)", False), ('(a "(b)")', False), ("(`a (b)`)", False)]
)
def test_nested_brackets_are_noticed_outside_quotations_and_commands(text: str, is_nested: bool) -> None:
    assert any(printed_commands.nested_brackets({"causes": [{"title": text}]})) == is_nested


def test_every_text_that_the_code_asks_for_is_in_the_catalogue() -> None:
    lookup = re.compile(r"""\b(?:t|phrase)\(["'](\w+)\.(\w*[a-z])["']""")  # such as t("section.name")
    keys = {key for source in source_texts() for key in lookup.findall(source)}
    assert len(keys) > 100, "the pattern no longer finds the uses"
    assert [(section, name) for section, name in keys if name not in texts.catalogue()[section]] == []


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
