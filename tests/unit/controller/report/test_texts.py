"""One file per language holds the wording of screens and reports."""

from __future__ import annotations

import importlib
import json
import re
import shutil
from dataclasses import asdict
from pathlib import Path
from xml.etree import ElementTree

import pytest
import yaml
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller import COLLECTION, pipeline, texts
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.checks.expression import Frame, Scope
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.checks.schema import Shape
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.checks.template import compile_template
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.report.comparison_screen import comparison_screen
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.report.diagnosis import diagnosis
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.report.html import html, path_html
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.report.markdown import markdown
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.report.path_screen import machine_screen, path_screen
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.report.recheck import changes
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.report.screen import screen
from report_cases import broken_fleet, healthy_fleet
from test_html import Page

ROOT = Path(__file__).resolve().parents[4]
# What the demo's reports quote from hosts, and the ID of a known log message.
FROM_HOSTS = """
have been disconnected for 30000 milliseconds, so exiting; No space left on device; Exception when following the leader
chrony unicast disk_full
"""
SCOPE = Scope({"name": Shape({"type": ["string", "null"]})}, {})


@pytest.fixture(scope="module")
def english():
    return yaml.load(Path(texts.__file__).with_name("en.yml").read_text("utf-8"), yaml.CSafeLoader)


@pytest.fixture
def other_language(english, tmp_path: Path, monkeypatch: pytest.MonkeyPatch):
    """A language without Latin letters."""

    def foreign(value):
        if isinstance(value, dict):
            return {key: foreign(one or key) for key, one in value.items()}
        return [*map(foreign, value)] if isinstance(value, list) else re.sub(r"({.*?}|`.*?`)|[A-Za-z_]+", lambda m: m[1] or "語", value)

    shutil.copy(Path(texts.__file__).with_name("en.yml"), tmp_path)
    language = foreign(english)
    language["sentences"] |= {"{name} is down": "停止: {name}", "{0} was seen by {1}": "{1}は{0}を見た"}
    (tmp_path / "xx.yml").write_text(json.dumps(language, ensure_ascii=False))
    monkeypatch.setattr(texts, "_DIRECTORY", tmp_path)
    monkeypatch.setenv("MIDONET_LANGUAGE", "xx")
    texts.catalogue.cache_clear()
    pipeline.collection_checks.cache_clear()
    yield
    texts.catalogue.cache_clear()
    pipeline.collection_checks.cache_clear()


@pytest.mark.usefixtures("other_language")
@pytest.mark.parametrize("material", [broken_fleet(), healthy_fleet()])
def test_no_english_is_left_but_the_data(material) -> None:
    def words(text: str) -> set[str]:
        return {*re.findall(r"[A-Za-z]{3,}", text)}

    made = diagnosis(material)
    page = Page(html(made, None, {host.name: {} for host in material.hosts}).replace("<", " <"))
    data = re.sub(r'"\w+":', "", json.dumps([asdict(material), made["next"], [one["prove"] for one in made["causes"]]]))
    data += str([one.values for one in material.findings]) + " midonet.diagnostics diagnosis.json report.md UTC"
    assert words(f"{screen(made, 500)} {markdown(made)} {page.text}") - words(data) == set()
    assert compile_template("{name} is down", SCOPE).render(Frame({"name": "eth1"}, {})) == "停止: eth1"


def english_in(text: str) -> set[str]:
    """Plain words outside commands. IDs, paths and host names contain a dot, a slash or a digit."""
    return {*re.findall(r"(?<![\w./=:-])[A-Za-z][a-z_]+(?![\w/=-]|\.\w)", re.sub(r"`.*?`|ansible.*", "", text))}


def prose(page: str) -> str:
    return Page(re.sub(r"(?s)<(code|pre|samp)\b.*?</\1>", "", page).replace("<", "\n<")).text


@pytest.mark.usefixtures("other_language")
def test_one_file_translates_reports_comparisons_and_rechecks(tmp_path: Path) -> None:
    before, after = (Record.open(shutil.copytree(ROOT / "inventories" / name, tmp_path / name)) for name in ("demo-healthy", "demo-record"))
    for lost in ("api1/topology", "gw1/underlay", "zk1/zookeeper"):
        (after.path / f"hosts/{lost}.evidence").unlink()
    made, compared = pipeline.diagnose(after), pipeline.compare(before, after)
    assert pipeline.render(after, made) == []
    shown = [screen(made, 2000), markdown(made), comparison_screen(compared, 2000), changes(compared)[1]]
    shown += [prose((after.path / name).read_text()) for name in ("report.html", "comparison.html")]
    shown += [one.text or "" for one in ElementTree.parse(after.path / "junit.xml").iter()]
    assert english_in("\n".join(shown)) - english_in(FROM_HOSTS) == set()


@pytest.mark.usefixtures("other_language")
def test_one_file_translates_trace_and_locate() -> None:
    cases = vars(importlib.import_module("..paths.test_paths", __package__))
    ends = [end for end, _host in cases["both"](cases["topology"]())]
    shown = [machine_screen(ends[0], [], True)]
    for inject, *_expected in cases["BREAKS"].values():
        facts = cases["healthy"]()
        inject(facts)
        path = cases["trace"](facts)
        shown.append(path_screen(ends, path, [], width=2000))
    assert english_in("\n".join([*shown, prose(path_html(ends, path, [], []))])) == {"blue"}  # the network's name


@pytest.mark.usefixtures("other_language")
def test_states_are_translated_but_names_and_commands_are_not() -> None:
    scope = Scope(dict.fromkeys(("name", "mode"), SCOPE.names["name"]), {})
    template = compile_template("{name} {mode} `{mode}`", scope, has_commands=True)
    assert template.render(Frame({"name": "leader", "mode": "leader"}, {})) == "leader 語 `leader`"


@pytest.mark.usefixtures("other_language")
@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("a.b timed out; eth0 was seen by gw1", "a.b 語 語; gw1はeth0を見た"),
        ("a.b failed with exit code 1: Operation not permitted", "a.b 語 語 語 語 1: Operation not permitted"),
        ("`echo 'x was seen by y'`", "`echo 'x was seen by y'`"),
    ],
)
def test_assembled_reasons_are_translated_and_output_and_commands_are_not(text: str, expected: str) -> None:
    assert texts.translated(text) == expected


def test_every_check_has_a_label_of_its_own() -> None:
    labels = texts.catalogue()["labels"]
    assert {*labels} == {check.id for check in pipeline.collection_checks()}
    assert len({*labels.values()}) == len(labels)


def test_every_noun_that_is_counted_is_listed() -> None:
    files = [path for path in (COLLECTION / "plugins").rglob("*") if path.suffix in (".py", ".j2")]
    used = {noun for path in files for noun in re.findall(r"""(?<![\w.])count\([^,\n]+, ["']([a-z ]+)["']\)""", path.read_text())}
    used |= {*re.findall(r"{\w+:([a-z ]+)}", str(texts.catalogue()))}
    assert {"host", "command"} <= used <= texts.catalogue()["nouns"].keys()


def test_every_text_that_is_used_exists() -> None:
    files = [path for path in (COLLECTION / "plugins" / "plugin_utils").rglob("*") if path.suffix in (".py", ".j2")]
    used = {key for path in files for key in re.findall(r"""\bt\(["'](\w+)\.(\w*[a-z])["']""", path.read_text())}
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
    sentences = [{"when": "name == 'lo'", "text": "Leave it."}, "Run `ifup {name}` for {name}.", "Find the interface."]
    assert compile_template(sentences, SCOPE, has_commands=True).render(Frame({"name": name}, {})) == remedy
