"""Test that the HTML report is one file without external references, escapes host output, and quotes the evidence for findings."""

from __future__ import annotations

import base64
import hashlib
import re
from html.parser import HTMLParser

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.build import DiagnosisInput, HostSummary, diagnosis
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.comparison import Side, comparison
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.model import Cause
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.manifest import Run, Tool
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.report import path_screen, vm_page
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.report.html import comparison_html, html
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.texts.plain import plain

from tests.support.reports.report_cases import HOSTS, broken_fleet, finding, healthy_fleet, symptoms

EVIL = "\"'><script>alert(1)</script><img src=x onerror=alert(2)>{{ 7*7 }}{% raw %}<!--]]>\x1b[2J\u202e\udcff\x00&amp;</style></pre>"
LABELS = {**{host: {"rack": "rack1", "role": "compute"} for host in (*HOSTS, "b")}, EVIL: {"rack": EVIL, "role": EVIL}}
PROBES = [
    finding("underlay.ping.peer", host, status, kind="pair", peer=peer, name="192.0.2.1")
    for host, peer, status in (("compute1", "compute4", "pass"), ("compute4", "compute1", "fail"), (EVIL, "b", "warn"))
] + [
    finding(check, host, status, name=host, values={"state": host, "mode": host, "apart_s": 2.5})
    for check in ("bgp.session", "zookeeper.mode", "cassandra.ring", "underlay.time.fleet")
    for host, status in (("zk1", "pass"), ("zk2", "unknown"), ("zk3", "warn"), (EVIL, "fail"))
]
DF = "Filesystem Size Used Avail Use% Mounted on\n/dev/sda1 40G 9G 31G 24% /\n/dev/sdb1 10G 10G 0 100% /var/lib/zookeeper\n"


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


def quote(host: str, command_id: str) -> tuple[str, str]:
    return f"hosts/{host}/{command_id.partition('.')[0]}.evidence", DF if command_id == "underlay.filesystems" else ""


def evil() -> DiagnosisInput:
    said = dict.fromkeys(("message", "kind", "name", "peer", "key", "remedy", "reason"), EVIL)
    found = [
        finding("underlay.link.carrier", EVIL, status, values={EVIL: EVIL}, command_ids=(EVIL,), **said)
        for status in ("fail", "warn", "unknown", "error")
    ]
    effect = finding("operator.check", EVIL, message=EVIL, command_ids=(EVIL,))
    return DiagnosisInput(
        hosts=[HostSummary(EVIL, (EVIL,), "not_reached", EVIL, (EVIL,)), HostSummary("b", (), "partial", EVIL, (EVIL,))],
        findings=[*found, effect],
        causes=[Cause(EVIL, (found[0],), symptoms([effect], EVIL, EVIL), remedy=EVIL, group=EVIL, grouped_by=EVIL)],
        assertion_by_check={"underlay.link.carrier": EVIL},
        tool_errors=[EVIL],
        unread=[EVIL],
        run=Run(kind=EVIL, tool=Tool(version=EVIL)),
        times={"started": EVIL, "finished": None, "seconds": 48},
    )


@pytest.mark.parametrize("inputs", [broken_fleet(), healthy_fleet(), evil(), DiagnosisInput(hosts=[], findings=[])])
def test_one_file_without_external_references(inputs: DiagnosisInput) -> None:
    text = html(
        diagnosis(inputs), lambda host, command_id: (EVIL, EVIL * 3) if inputs.run.kind == EVIL else quote(host, command_id), LABELS, PROBES
    )
    text.encode("utf-8")
    page = Page(text)
    assert [tag for tag, _ in page.tags].count("script") == 1
    assert [tag for tag, _ in page.tags].count("style") == 1
    ids = [attributes["id"] for _, attributes in page.tags if "id" in attributes]
    assert len(ids) == len(set(ids))
    for tag, attributes in page.tags:
        assert tag not in ("img", "link", "iframe", "object", "form", "base")
        assert not set(attributes) & {"src", "style", "action"}
        assert "href" not in attributes or attributes["href"].removeprefix("#") in ids or attributes["href"].startswith("./")
        assert not [name for name in attributes if name.startswith("on")]
    assert "http://" not in text
    assert "https://" not in text
    assert "\x1b" not in text
    assert "\u202e" not in text


def test_a_comparison_lists_causes_first() -> None:
    def side(inputs: DiagnosisInput) -> Side:
        return Side("records/1", diagnosis(inputs), lambda: inputs.findings, [host.name for host in inputs.hosts])

    text = Page(comparison_html(comparison(side(broken_fleet()), side(evil())))).text
    assert text.index("New causes") < text.index("ZooKeeper has no quorum")
    assert plain(EVIL) in text


def test_the_policy_allows_exactly_our_script_and_style() -> None:
    text = html(diagnosis(broken_fleet()))
    policy = re.search(r'Content-Security-Policy" content="([^"]*)"', text).group(1)
    for tag in ("script", "style"):
        body = re.search(rf"<{tag}>(.*?)</{tag}>", text, re.DOTALL).group(1)
        assert f"{tag}-src 'sha256-{base64.b64encode(hashlib.sha256(body.encode()).digest()).decode()}'" in policy
    assert policy.startswith("default-src 'none'")


def test_evil_words_are_shown_as_they_are() -> None:
    page = Page(html(diagnosis(evil()), lambda *_: (EVIL, EVIL), LABELS, PROBES))
    assert "<script>alert(1)</script>" in page.text
    assert "{{ 7*7 }}" in page.text
    assert "\\x1b[2J\\u202e\\xff\\x00" in page.text


def test_a_check_s_id_leads_to_its_row_and_its_place_in_the_manual() -> None:
    text = html(diagnosis(broken_fleet()))
    row = text.partition('id="check-underlay.resource.disk"')[2].partition("</tr>")[0]
    assert 'href="#check-underlay.resource.disk"' in text
    assert "reference/checks.html#underlay.resource.disk" in row


def test_a_check_links_to_the_operator_s_copy_of_the_manual(monkeypatch) -> None:
    monkeypatch.setenv("MIDONET_MANUAL_URL", "https://docs.example.org/")
    assert 'href="https://docs.example.org/reference/checks.html#underlay.resource.disk"' in html(diagnosis(broken_fleet()))


def test_it_quotes_what_proves_a_finding() -> None:
    text = html(diagnosis(broken_fleet()), quote)
    assert "<mark>/dev/sdb1 10G 10G 0 100% /var/lib/zookeeper</mark>" in text
    assert 'href="./hosts/zk2/underlay.evidence"' in text
    assert "used ratio: 100%" in text


def test_a_cause_has_its_fix_and_a_command_that_proves_it() -> None:
    text = Page(html(diagnosis(broken_fleet()))).text
    assert "ip link set eth1 mtu 1500 on compute4" in text
    assert "ansible compute4 -i INVENTORY -m raw -a 'ip -s link show eth1'" in text


def test_everything_important_is_in_it() -> None:
    text = Page(html(diagnosis(broken_fleet()))).text
    for words in (
        "ZooKeeper has no quorum",
        "free space on zk2",
        "16 hosts: 14 complete, 1 partial, 1 not reached",
        "compute2 and zk1 cannot reach it either",
        "nodetool did not respond within 10 s",
        "the clock is 0.8 s off",
        "spare port",
        "No file system is full.",
    ):
        assert words in text, words


@pytest.mark.parametrize("causes", [1, 2000])
def test_ten_thousand_broken_hosts_fit_in_five_megabytes(causes: int) -> None:
    labels = {f"compute{number}.rack{number // 40}.example.net": {"rack": f"rack{number // 40}"} for number in range(10_000)}
    found = [finding(f"site.check{number % 19}", host, message="a long message " * 10) for number, host in enumerate(labels)]
    named = [Cause("title", (found[first],), symptoms(found[first + causes :: causes], "site.root")) for first in range(causes)]
    text = html(diagnosis(DiagnosisInput(hosts=[], findings=found, causes=named)), None, labels)
    assert len(text.encode()) < 5_000_000
    assert text.count('<a class="cell') == len(labels)
    assert "more in diagnosis.json" in text


def test_every_stage_that_is_coloured_on_the_screen_has_a_sign_on_the_page():
    coloured = {status for status, (_mark, style) in path_screen._STAGE_MARKS.items() if style in ("red", "yellow")}
    assert coloured <= vm_page._ICON_BY_STATUS.keys()
