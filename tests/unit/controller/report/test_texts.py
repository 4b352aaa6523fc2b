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
    labels = {check.id: CheckDetails().label(check.id) for check in collection_checks()}
    assert [check_id for check_id, label in labels.items() if label == check_id] == []
    assert len({*labels.values()}) == len(labels)


def test_every_noun_that_is_counted_is_listed() -> None:
    files = [path for path in (COLLECTION / "plugins").rglob("*") if path.suffix in (".py", ".j2")]
    used = {noun for path in files for noun in re.findall(r"""(?<![\w.])count\([^,\n]+, ["']([a-z ]+)["']\)""", path.read_text())}
    used |= {*re.findall(r"{\w+:([a-z ]+)}", str(texts.catalogue()))}
    assert {"host", "command"} <= used <= texts.catalogue()["nouns"].keys()


def test_no_template_puts_free_text_in_brackets() -> None:
    """Such a text may have brackets of its own."""
    files = [*COLLECTION.glob("roles/*/checks.yml"), *COLLECTION.glob("plugins/**/en.yml")]
    bracketed = re.compile(r"\([^()\n]*\{\w*(?:why|reason|detail|failure|gaps|message|title)\}")
    assert [found for path in files for found in bracketed.findall(path.read_text())] == []


@pytest.mark.parametrize(
    ("text", "is_nested"), [("a (b (c) d)", True), ("a (b [c])", True), ("(a) (b)", False), ('(a "(b)")', False), ("(`a (b)`)", False)]
)
def test_nested_brackets_are_noticed_outside_quotations_and_commands(text: str, is_nested: bool) -> None:
    assert any(printed_commands.nested_brackets({"causes": [{"title": text}]})) == is_nested


def test_every_text_that_is_used_exists() -> None:
    files = [path for path in (COLLECTION / "plugins" / "plugin_utils").rglob("*") if path.suffix in (".py", ".j2")]
    used = {key for path in files for key in re.findall(r"""\b(?:t|phrase)\(["'](\w+)\.(\w*[a-z])["']""", path.read_text())}
    assert len(used) > 100
    assert [(section, name) for section, name in used if name not in texts.catalogue()[section]] == []


@pytest.mark.parametrize(
    ("name", "remedy"),
    [
        ("eth1", "Run `ifup eth1` for eth1."),
        ("lo", "Leave it."),
        (None, "Find the interface."),
        ("a;b", "Run `ifup 'a;b'` for a;b."),
        ("`b`", """Run `ifup ''"'"'b'"'"''` for 'b'."""),
    ],
)
def test_a_remedy_is_a_whole_sentence_and_values_cannot_add_commands(name: str | None, remedy: str) -> None:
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


def test_a_fix_that_asks_for_novas_state_has_an_alternative_that_gives_it() -> None:
    asking = [check for check in collection_checks() if "openstack server show" in str(check.definition.remedy)]
    assert asking
    assert [check.id for check in asking if "in_nova" not in check.paths] == []
