# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Nothing runs or recommends the Open vSwitch tools that cut a MidoNet agent off from its datapath.

Even their show and dump commands switch the datapath to per-CPU upcalls. tests/kernel demonstrates it.
"""

from __future__ import annotations

import re
import subprocess

import pytest

from tests.support import ROOT

HARMFUL_TOOL = re.compile(r"ovs-dpctl|ovs-appctl|\bdpctl/(?:show|dump|get|add|del|set|mod)")
WARNING = re.compile(r"\bnever runs?\b", re.IGNORECASE)

# Places that may name the tools. None of them is released or runs on a MidoNet host.
EXEMPT = (
    "tests/",  # saved output, and the control experiment in a throwaway kernel
    "testbed/upstream_quirks/",  # experiments in a throwaway kernel or on saved output
    "testbed/lab/host/standin/openvswitch.py",  # queries the lab's userspace switch, which has no kernel datapath
)


def offending_lines(text: str) -> list[str]:
    """Return the lines that name a harmful tool without warning against it."""
    if "dpctl" not in text and "appctl" not in text:  # much quicker than the pattern
        return []
    return [line for line in text.splitlines() if HARMFUL_TOOL.search(line) and not WARNING.search(line)]


def project_files() -> list[str]:
    """Return the paths of all tracked and new files, relative to the root."""
    command = ["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard"]
    listing = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False)
    if listing.returncode != 0:
        pytest.skip("this tree is not a git checkout")
    return [name for name in listing.stdout.split("\0") if (ROOT / name).is_file()]


def test_the_harmful_tools_are_only_named_in_warnings() -> None:
    names = [name for name in project_files() if not name.startswith(EXEMPT)]
    assert "roles/overlay/commands.yml" in names
    offences = []
    for name in names:
        text = (ROOT / name).read_text(encoding="utf-8", errors="replace")
        offences += [f"{name}: {line.strip()}" for line in offending_lines(text)]
    assert offences == []


@pytest.mark.parametrize(
    "line",
    [
        "        ovs-dpctl show",
        '("ovs-appctl", "-t", "ovs-vswitchd", verb)',
        "remedy: Run `$appctl dpctl/dump-flows -m` on {host}.",
    ],
)
def test_a_command_or_a_recommendation_is_an_offence(line: str) -> None:
    assert offending_lines(f"Never run ovs-dpctl here.\n{line}\nmm-dpctl datapath --show midonet\n") == [line]
