"""Test that the Markdown report is short and escapes host output."""

from __future__ import annotations

import re

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.build import diagnosis
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.inputs import DiagnosisInput, HostSummary
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.model import Cause
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.report.markdown import markdown

from tests.support.reports.report_cases import broken_fleet, finding, healthy_fleet

HOSTILE = "*a* [b](http://x.test) ![c](//x.test/c.png) <img src=x> `d` ``e`` @everyone #12 https://x.test www.x.test a_b_ ~~f~~ &lt; \\ | g"


def test_the_report_is_short_and_has_fixes_evidence_and_hosts() -> None:
    text = markdown(diagnosis(broken_fleet()), lambda host, command_id: ("file", "/dev/sdb1 10G 10G 0 100% /var/lib/zookeeper\n"))
    for phrase in ("## Diagnosis: 2 causes", "- **Fix:** ", "- **Confirm:** `ansible", "/dev/sdb1 10G 10G 0 100%", "- **Hosts:** zk2, zk3"):
        assert phrase in text
    assert len(text.splitlines()) < 60
    assert "## Diagnosis: healthy" in markdown(diagnosis(healthy_fleet()))


def test_host_output_never_becomes_markup() -> None:
    """Only our own tags may appear. Outside code, GitHub would also turn mentions, issue numbers and addresses into links."""
    renderer = pytest.importorskip("markdown_it").MarkdownIt("gfm-like", {"linkify": False})
    failure = finding("underlay.link.carrier", HOSTILE, message=HOSTILE, name=HOSTILE, command_ids=("a",), remedy=HOSTILE)
    inputs = DiagnosisInput(
        hosts=[HostSummary(HOSTILE, (), "failed", HOSTILE)], findings=[failure], causes=[Cause(HOSTILE, (failure,), remedy=HOSTILE)]
    )
    page = renderer.render(markdown(diagnosis(inputs), lambda host, command_id: ("file", f"{HOSTILE}\n")))
    assert {*re.findall(r"<(\w+)", page)} == {"h2", "h3", "p", "ul", "li", "strong", "code"}
    outside_code = re.sub(r"<code>.*?</code>", "", page)
    assert "*a* [b](http" in outside_code
    assert not re.search(r"@everyone|#12|https?://x|www\.x", outside_code)
