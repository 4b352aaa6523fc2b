"""Test the HTML reports in Chromium, at phone and desktop widths, with texts that contain markup.

After `npm install --prefix .cache axe-core`, axe also checks their accessibility.
"""

from __future__ import annotations

import json
import re
import shutil
import subprocess
from html import escape, unescape
from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.build import DiagnosisInput, diagnosis
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.comparison import Side, comparison
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.report.html import comparison_html, html
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis

from tests.support.records import unpack
from tests.support.reports.report_cases import broken_fleet, healthy_fleet
from tests.unit.controller.report.test_html import EVIL, LABELS, PROBES, evil, quote

CHROMIUM = next((path for name in ("chromium", "chromium-browser", "google-chrome") if (path := shutil.which(name))), "")
AXE = Path(__file__).parents[4] / ".cache" / "node_modules" / "axe-core" / "axe.min.js"
WIDTHS = (360, 1400)
SCREEN = 900

LOOK = """
const found = {};
async function look(frame) {
  const page = frame.contentDocument, seen = {};
  seen.width = page.documentElement.scrollWidth;
  const narrow = (one) => one.textContent.trim().length > 12 && one.clientWidth && one.clientWidth < 60;
  seen.narrow = [...page.querySelectorAll("td, dd, li, .node")].filter(narrow).length;
  const first = (one) => one.getBoundingClientRect().bottom < SCREEN;
  seen.first = [...page.querySelectorAll("h1, h2, dt, .verdict")].filter(first).map((one) => one.textContent);
  seen.height = page.documentElement.scrollHeight;
  seen.diagrams = [...page.querySelectorAll(".diagram")].map((one) => one.getBoundingClientRect().bottom);
  seen.visible = page.body.innerText;
  seen.images = page.images.length;
  if (frame.contentWindow.axe) {
    const result = await frame.contentWindow.axe.run(page);
    seen.axe = result.violations.map((one) => `${one.id}: ${one.nodes[0].html.slice(0, 200)} ${one.nodes[0].failureSummary}`);
  }
  found[frame.title] = seen;
}
addEventListener("load", async () => {
  for (const frame of document.querySelectorAll("iframe")) await look(frame);
  document.body.textContent = `RESULT${JSON.stringify(found)}RESULT`;
});
"""


def side(inputs: DiagnosisInput) -> Side:
    return Side("records/1", diagnosis(inputs), lambda: inputs.findings, [host.name for host in inputs.hosts])


@pytest.mark.slow
@pytest.mark.skipif(not CHROMIUM, reason="there is no Chromium")
def test_what_a_person_sees(tmp_path: Path) -> None:
    demo = Record.open(unpack("demo-broken", tmp_path))
    Analysis(demo).write_reports()
    pages = {
        "demo": demo.read_text("report.html"),
        "broken": html(diagnosis(broken_fleet()), quote, LABELS, PROBES),
        "evil": html(diagnosis(evil()), lambda _host, _command_id: (EVIL, EVIL * 3), LABELS, PROBES),
        "changed": comparison_html(comparison(side(healthy_fleet()), side(broken_fleet()))),
    }
    pages["dark"] = pages["broken"].replace("screen and (prefers-color-scheme: dark)", "screen")
    axe = f"<script>{AXE.read_text()}</script>" if AXE.exists() else ""
    frames = [
        f'<iframe title="{name} {width}" style="width:{width}px;height:{SCREEN}px;border:0" srcdoc="{escape(page)}"></iframe>'
        for name, text in pages.items()
        for width in WIDTHS
        # The content security policy would block the test's scripts.
        for page in [re.sub(r'<meta http-equiv="Content-Security-Policy".*?>', lambda _found: axe, text)]
    ]
    file = tmp_path / "pages.html"
    look = LOOK.replace("SCREEN", str(SCREEN))
    file.write_text(f"<!DOCTYPE html><meta charset=utf-8><body>{''.join(frames)}<script>{look}</script>", "utf-8")
    options = (
        "--headless --disable-gpu --no-sandbox --disable-quic --no-first-run --disable-background-networking --hide-scrollbars".split()
    )
    options += [f"--user-data-dir={tmp_path / 'profile'}", "--window-size=1500,1000", "--virtual-time-budget=60000", "--dump-dom"]
    done = subprocess.run([CHROMIUM, *options, file.as_uri()], capture_output=True, text=True, timeout=240, check=True)
    seen = json.loads(unescape(done.stdout.split("RESULT")[1]))
    assert {name: one["width"] for name, one in seen.items()} == {f"{name} {width}": width for name in pages for width in WIDTHS}
    assert [name for name, one in seen.items() if one["narrow"] or one["images"]] == []
    assert [violation for one in seen.values() for violation in one.get("axe", ())] == []
    desktop = seen["demo 1400"]
    assert desktop["height"] <= 3000
    assert 0 < desktop["diagrams"][0] <= 1000
    for shown in ("eth1: disabled", "ip -s link show eth1", "ip link set eth1 up", "mm-ctl --bind-port", "but see cause 1"):
        assert shown in desktop["visible"]
    for folded in ("joined NSDB", "Replayed", "the run itself"):
        assert folded in pages["demo"] and folded not in desktop["visible"]
    assert {"Diagnosis", "2 causes", "ZooKeeper has no quorum: zk2 and zk3 do not serve", "prove", "fix", "confirm"} <= {
        *seen["broken 360"]["first"]
    }
