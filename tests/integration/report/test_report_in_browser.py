"""Test the HTML reports in Chromium, at phone and desktop widths, with texts that contain markup.

After `npm install --prefix .cache axe-core`, axe also checks their accessibility.
"""

from __future__ import annotations

import json
import re
import subprocess
from html import escape, unescape

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.build import diagnosis
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.compare.comparison import comparison
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.compare.page import comparison_html
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.report.html import html
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis

from tests.support import ROOT
from tests.support.records import unpack
from tests.support.reports.chromium import CHROMIUM
from tests.support.reports.pages import LABELS, PROBES, hostile_fleet, quote_full_disk, quote_hostile_text
from tests.support.reports.report_cases import broken_fleet, healthy_fleet, side_of

AXE = ROOT / ".cache" / "node_modules" / "axe-core" / "axe.min.js"
WIDTHS = (360, 1400)
SCREEN_HEIGHT = 900

pytestmark = pytest.mark.skipif(not CHROMIUM, reason="NOT RUN: there is no Chromium")

# This script measures the page in each frame, and then replaces the document with the results.

MEASURE = """
const found = {};
async function look(frame) {
  const page = frame.contentDocument, seen = {};
  seen.width = page.documentElement.scrollWidth;
  const narrow = (one) => one.textContent.trim().length > 12 && one.clientWidth && one.clientWidth < 60;
  seen.squeezed_cells = [...page.querySelectorAll("td, dd, li, .node")].filter(narrow).length;
  const first = (one) => one.getBoundingClientRect().bottom < SCREEN_HEIGHT;
  seen.headings_on_first_screen = [...page.querySelectorAll("h1, h2, dt, .verdict")].filter(first).map((one) => one.textContent);
  seen.height = page.documentElement.scrollHeight;
  seen.diagram_bottoms = [...page.querySelectorAll(".diagram")].map((one) => one.getBoundingClientRect().bottom);
  seen.visible_text = page.body.innerText;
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


@pytest.fixture(scope="module")
def pages(tmp_path_factory: pytest.TempPathFactory) -> dict[str, str]:
    """Return the HTML of five pages, by name."""
    demo = Record.open(unpack("demo-broken", tmp_path_factory.mktemp("demo")))
    Analysis(demo).write_reports()
    broken = html(diagnosis(broken_fleet()), quote_full_disk, LABELS, PROBES)
    return {
        "demo": demo.read_text("report.html"),
        "broken": broken,
        "dark": broken.replace("screen and (prefers-color-scheme: dark)", "screen"),
        "hostile": html(diagnosis(hostile_fleet()), quote_hostile_text, LABELS, PROBES),
        "comparison": comparison_html(comparison(side_of(healthy_fleet()), side_of(broken_fleet()))),
    }


def frame_of(name: str, page: str, width: int) -> str:
    """Return a frame with the page. Its content security policy would block the test's scripts, so axe takes its place."""
    axe = f"<script>{AXE.read_text()}</script>" if AXE.exists() else ""
    page = re.sub(r'<meta http-equiv="Content-Security-Policy".*?>', lambda _policy: axe, page)
    return f'<iframe title="{name} {width}" style="width:{width}px;height:{SCREEN_HEIGHT}px;border:0" srcdoc="{escape(page)}"></iframe>'


@pytest.fixture(scope="module")
def measured(pages: dict[str, str], tmp_path_factory: pytest.TempPathFactory) -> dict[str, dict]:
    """Show all pages at both widths in one run of Chromium, and return what MEASURE found, by "NAME WIDTH"."""
    directory = tmp_path_factory.mktemp("browser")
    frames = "".join(frame_of(name, page, width) for name, page in pages.items() for width in WIDTHS)
    script = MEASURE.replace("SCREEN_HEIGHT", str(SCREEN_HEIGHT))
    file = directory / "pages.html"
    file.write_text(f"<!DOCTYPE html><meta charset=utf-8><body>{frames}<script>{script}</script>", "utf-8")
    flags = "--headless --disable-gpu --no-sandbox --disable-quic --no-first-run --disable-background-networking --hide-scrollbars".split()
    flags += [f"--user-data-dir={directory / 'profile'}", "--window-size=1500,1000", "--virtual-time-budget=60000", "--dump-dom"]
    browser = subprocess.run([CHROMIUM, *flags, file.as_uri()], capture_output=True, text=True, timeout=240, check=True)
    return json.loads(unescape(browser.stdout.split("RESULT")[1]))


def test_no_page_is_wider_than_the_window(pages: dict[str, str], measured: dict[str, dict]) -> None:
    for name in pages:
        for width in WIDTHS:
            assert measured[f"{name} {width}"]["width"] == width, name


def test_no_text_is_squeezed_into_a_narrow_column(measured: dict[str, dict]) -> None:
    assert [name for name, page in measured.items() if page["squeezed_cells"]] == []


def test_no_text_from_a_host_becomes_an_image(measured: dict[str, dict]) -> None:
    assert [name for name, page in measured.items() if page["images"]] == []


@pytest.mark.skipif(not AXE.exists(), reason="axe-core is not installed")
def test_axe_finds_no_violation(measured: dict[str, dict]) -> None:
    assert [violation for page in measured.values() for violation in page.get("axe", ())] == []


def test_on_a_desktop_the_demo_is_short_and_its_first_diagram_is_near_the_top(measured: dict[str, dict]) -> None:
    page = measured["demo 1400"]
    assert page["height"] <= 3000
    assert 0 < page["diagram_bottoms"][0] <= 1000


def test_the_demo_shows_faults_proofs_and_fixes_and_folds_the_background(pages: dict[str, str], measured: dict[str, dict]) -> None:
    visible_text = measured["demo 1400"]["visible_text"]
    for shown in ("eth1: disabled", "ip -s link show eth1", "ip link set eth1 up", "mm-ctl --bind-port", "but see cause 1"):
        assert shown in visible_text
    for folded in ("joined NSDB", "Replayed", "the run itself"):
        assert folded in pages["demo"]
        assert folded not in visible_text


def test_on_a_phone_the_first_cause_and_its_fix_need_no_scrolling(measured: dict[str, dict]) -> None:
    expected = {"Diagnosis", "2 causes", "ZooKeeper has no quorum: zk2 and zk3 do not serve", "prove", "fix", "confirm"}
    assert expected <= set(measured["broken 360"]["headings_on_first_screen"])
