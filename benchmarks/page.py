#!/usr/bin/env python3
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The size of the matrix's page for the generator's public cloud, and how long Chromium takes to open it, against the demo's page.

    benchmarks/page.py [--keep FOLDER] [--ports 10000] [--repeat 9]

A page is open when its first view has been painted. Times are the browser's own, from the start of the navigation: medians of runs that
take turns. With --keep, the generated record and the pages in that folder are used again. The exit code is 1 if a target is missed.
"""

from __future__ import annotations

import argparse
import json
import subprocess
import sys
import tempfile
from pathlib import Path
from statistics import median

import whole
from reachability import write_record

TREE = Path(__file__).resolve().parents[1]
sys.path.append(str(TREE / "tests/unit/controller/report"))

from chromium import Browser  # noqa: E402

MOST_MB = 15
MOST_RATIO = 5
STOPWATCH = """
window.painted = new Promise((resolve) => {
  const afterPaint = () => requestAnimationFrame(() => setTimeout(() => resolve(performance.now())));
  const observer = new MutationObserver(() => document.querySelector("#view[aria-busy=false] .panel") && afterPaint());
  observer.observe(document, { subtree: true, attributeFilter: ["aria-busy"] });
});
"""


def page_of(inventory: Path, folder: Path) -> Path:
    page = folder / "matrix.html"
    if not page.exists():
        task = {"midonet.diagnostics.reachability_info": {"dest": str(folder)}}
        playbook = folder.with_suffix(".yml")
        playbook.write_text(json.dumps([{"hosts": "api[0]", "gather_facts": False, "tasks": [task]}]))
        subprocess.run([Path(sys.executable).with_name("ansible-playbook"), playbook, "-i", inventory], check=True)
    return page


def opening_ms(browser: Browser, address: str) -> float:
    browser.get("about:blank")
    browser.get(address)
    return browser.execute_script("return painted")


def measure(demo: Path, large: Path, repeat: int) -> bool:
    """Returns whether the targets are met."""
    with Browser() as browser:
        browser.execute_cdp_cmd("Page.addScriptToEvaluateOnNewDocument", {"source": STOPWATCH})
        browser.get(large.as_uri())
        most_open_server = browser.one("#open a[href^='#port']").get_attribute("href")
        runs = [[opening_ms(browser, address) for address in (demo.as_uri(), large.as_uri(), most_open_server)] for _run in range(repeat)]
    demo_ms, large_ms, server_ms = map(median, zip(*runs, strict=True))
    size_mb = large.stat().st_size / 1e6
    print(f"size     {size_mb:.1f} MB; target {MOST_MB}")
    print(f"opening  {large_ms:.0f} ms against the demo's {demo_ms:.0f} ms: {large_ms / demo_ms:.1f} times; target {MOST_RATIO}")
    print(f"opening at a server that everybody reaches: {server_ms:.0f} ms")
    return size_mb <= MOST_MB and large_ms <= MOST_RATIO * demo_ms


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--keep", type=Path, help="a folder for the record and the pages")
    parser.add_argument("--ports", type=int, default=10_000, help="the targets are for the default")
    parser.add_argument("--repeat", type=int, default=9)
    given = parser.parse_args()
    with tempfile.TemporaryDirectory(prefix="page-") as name:
        kept = (given.keep or Path(name)).resolve()
        kept.mkdir(parents=True, exist_ok=True)
        record = kept / f"cloud-{given.ports}"
        if not record.exists():
            write_record(record, given.ports, is_changed=False)
        demo = page_of(TREE / "inventories/demo", kept / "page-demo")
        large = page_of(whole.replaying(record), kept / f"page-{given.ports}")
        return 0 if measure(demo, large, given.repeat) else 1


if __name__ == "__main__":
    sys.exit(main())
