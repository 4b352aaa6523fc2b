"""Test that the HTML report is one file without external references, escapes host output, and quotes the evidence for findings."""

from __future__ import annotations

import base64
import hashlib
import re
from collections import Counter
from html.parser import HTMLParser

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.build import diagnosis
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.inputs import DiagnosisInput
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.compare.comparison import comparison
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.compare.page import comparison_html
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.locate import page
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.locate.screen import _STAGE_MARKS
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.report.html import html
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.texts.plain import plain

from tests.support.reports.pages import HOSTILE, LABELS, PROBES, hostile_fleet, quote_full_disk, quote_hostile_text
from tests.support.reports.report_cases import broken_fleet, healthy_fleet, side_of


class Page(HTMLParser):
    """A parser that collects tags, attributes and texts, and rejects mismatched tags."""

    VOID = ("meta", "input", "br")

    def __init__(self, text: str) -> None:
        super().__init__()
        self.tags: list[tuple[str, dict]] = []
        self.open: list[str] = []
        self.text = ""
        self.feed(text)
        assert self.open == []

    def handle_starttag(self, tag, attrs):
        self.tags.append((tag, dict(attrs)))
        if tag not in self.VOID:
            self.open.append(tag)

    def handle_endtag(self, tag):
        assert self.open.pop() == tag

    def handle_data(self, data):
        if not self.open or self.open[-1] not in ("script", "style"):
            self.text += data


@pytest.fixture(scope="module", params=["broken", "healthy", "hostile", "empty"])
def any_report(request: pytest.FixtureRequest) -> str:
    """Return the HTML of each of four very different reports."""
    inputs = {
        "broken": broken_fleet(),
        "healthy": healthy_fleet(),
        "hostile": hostile_fleet(),
        "empty": DiagnosisInput(hosts=[], findings=[]),
    }
    quote = quote_hostile_text if request.param == "hostile" else quote_full_disk
    return html(diagnosis(inputs[request.param]), quote, LABELS, PROBES)


@pytest.fixture(scope="module")
def broken_report() -> str:
    return html(diagnosis(broken_fleet()))


def test_a_report_has_one_script_one_style_sheet_and_no_active_attribute(any_report: str) -> None:
    tags = Page(any_report).tags
    counts = Counter(tag for tag, _attributes in tags)
    attribute_names = {name for _tag, attributes in tags for name in attributes}
    assert counts["script"] == counts["style"] == 1
    assert attribute_names.isdisjoint({"src", "style", "action"})
    assert not any(name.startswith("on") for name in attribute_names)


def test_a_report_loads_nothing_from_elsewhere(any_report: str) -> None:
    tags = {tag for tag, _attributes in Page(any_report).tags}
    assert tags.isdisjoint({"img", "link", "iframe", "object", "form", "base"})
    assert "http://" not in any_report
    assert "https://" not in any_report


def test_every_link_leads_to_one_element_of_the_page_or_to_a_file_beside_it(any_report: str) -> None:
    elements = [attributes for _tag, attributes in Page(any_report).tags]
    ids = [element["id"] for element in elements if "id" in element]
    assert len(ids) == len(set(ids))
    for link in (element["href"] for element in elements if "href" in element):
        assert link.removeprefix("#") in ids or link.startswith("./")


def test_a_report_is_valid_utf_8_without_escape_or_direction_characters(any_report: str) -> None:
    any_report.encode("utf-8")  # a lone surrogate would raise an error
    assert "\x1b" not in any_report
    assert "\u202e" not in any_report


def test_a_comparison_lists_new_causes_before_those_that_are_gone() -> None:
    """The lost quorum is a cause only in the earlier record. The later one has a cause whose title is HOSTILE."""
    text = Page(comparison_html(comparison(side_of(broken_fleet()), side_of(hostile_fleet())))).text
    assert text.index("New causes") < text.index("ZooKeeper has no quorum")
    assert plain(HOSTILE) in text


@pytest.mark.parametrize("tag", ["script", "style"])
def test_the_content_security_policy_allows_only_our_own_code_by_its_hash(tag: str, broken_report: str) -> None:
    policy = re.search(r'Content-Security-Policy" content="([^"]*)"', broken_report)[1]
    code = re.search(rf"<{tag}>(.*?)</{tag}>", broken_report, re.DOTALL)[1]
    digest = base64.b64encode(hashlib.sha256(code.encode()).digest()).decode()
    assert policy.startswith("default-src 'none'")
    assert f"{tag}-src 'sha256-{digest}'" in policy


def test_markup_templates_and_control_characters_from_hosts_are_shown_as_text() -> None:
    text = Page(html(diagnosis(hostile_fleet()), quote_hostile_text, LABELS, PROBES)).text
    assert "<script>alert(1)</script>" in text
    assert "{{ 7*7 }}" in text
    assert "\\x1b[2J\\u202e\\xff\\x00" in text


def test_a_check_s_id_leads_to_its_row_and_from_there_to_the_manual(broken_report: str) -> None:
    row = broken_report.partition('id="check-underlay.resource.disk"')[2].partition("</tr>")[0]
    assert 'href="#check-underlay.resource.disk"' in broken_report
    assert "docs/reference/checks.md" in row


def test_a_check_links_to_the_operator_s_copy_of_the_manual(monkeypatch) -> None:
    monkeypatch.setenv("MIDONET_MANUAL_URL", "https://docs.example.org/")
    assert 'href="https://docs.example.org/reference/checks.html#underlay.resource.disk"' in html(diagnosis(broken_fleet()))


def test_the_line_that_proves_a_finding_is_highlighted_and_its_file_is_linked() -> None:
    text = html(diagnosis(broken_fleet()), quote_full_disk)
    assert "<mark>/dev/sdb1 10G 10G 0 100% /var/lib/zookeeper</mark>" in text
    assert 'href="./hosts/zk2/underlay.evidence"' in text
    assert "used ratio: 100%" in text


def test_a_cause_has_its_fix_and_a_command_that_proves_it(broken_report: str) -> None:
    text = Page(broken_report).text
    assert "ip link set eth1 mtu 1500 on compute4" in text
    assert "ansible compute4 -i INVENTORY -m raw -a 'ip -s link show eth1'" in text


def test_the_report_has_causes_fixes_gaps_warnings_waivers_and_assertions(broken_report: str) -> None:
    text = Page(broken_report).text
    for phrase in (
        "ZooKeeper has no quorum",
        "free space on zk2",
        "16 hosts: 14 complete, 1 partial, 1 not reached",
        "compute2 and zk1 cannot reach it either",
        "nodetool did not respond within 10 s",
        "the clock is 0.8 s off",
        "spare port",
        "No file system is full.",
    ):
        assert phrase in text, phrase


def test_every_status_of_locate_that_is_coloured_on_the_screen_has_an_icon_on_the_page():
    coloured = {status for status, (_mark, style) in _STAGE_MARKS.items() if style in ("red", "yellow")}
    assert coloured <= page._ICON_BY_STATUS.keys()
