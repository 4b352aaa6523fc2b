# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The Ansible commands of the manual's task pages run as printed, and its screens are their output.

hosts.ini replays the demo. After a change to the screen, `make units ARGS="-n0 tests/playbooks/test_manual_commands.py --regen-all"`
rewrites the manual's screens.
"""

from __future__ import annotations

import re
import shlex
import shutil
from pathlib import Path

import pytest
import yaml

from tests.support import ROOT
from tests.support.runs.in_process import InProcess
from tests.support.runs.replays import set_up_clone
from tests.support.runs.runner import CLONE_CONFIG, EXIT_ERROR, EXIT_FAILED, EXIT_OK, AnsibleRunner, RunResult

PAGES = sorted([ROOT / "docs/start/getting-started.md", *ROOT.glob("docs/tasks/*.md")])
EXAMPLES = ROOT / "docs/examples/rules"
COMMAND = re.compile(r"(?m)^ *(ansible(?:-playbook)? .*)")
# A screen shows the output of the last command above it.
SCREEN = re.compile(r"(?ms)^<!-- screen of the (healthy|broken) demo -->\n```text\n(.*?)^```")
RECORD_OF_DEMO = {"healthy": "before", "broken": "broken"}
INVENTORY = """
[compute]
compute1
gw1
[gateway]
gw1
[zookeeper]
controller
[cassandra]
controller
[api]
controller
[all:vars]
ansible_connection=local
midonet_replay=records/demo/{record}
"""
# Commands that need more than a replay, and the tests that run them with their own inventory and values.
TESTED_ELSEWHERE = {
    "diagnostics.connectivity": "tests/playbooks/test_connectivity.py",
    "diagnostics.incidents": "tests/playbooks/test_incidents.py",
    "diagnostics.repair": "tests/analysis/topology/test_real_fixes.py",
    "diagnostics.watch": "tests/analysis/playbooks/watch/test_watch.py",
    "midonet_handover": "tests/live/slices/test_isolated_workers.py",
    "flows.txt": "tests/playbooks/test_ad_hoc.py",
    "inventories/healthy.yml": "tests/playbooks/test_readme.py",
    "records/demo/after -e midonet_expectations": "tests/playbooks/test_readme.py",
}
# The healthy demo blocks the traced connection, has lost two, does not show whether its VMs answer, and has one gateway.
# All other commands exit with 0.
FAILING = ("diagnostics.trace", "diagnostics.compare", "diagnostics.locate", "diagnostics.what_if")


def set_up(runner: AnsibleRunner, demo: str) -> None:
    set_up_clone(runner)
    runner.write("hosts.ini", INVENTORY.format(record=RECORD_OF_DEMO[demo]))


def run(runner: AnsibleRunner, command: str) -> RunResult:
    return runner.run(*shlex.split(command, comments=True), **CLONE_CONFIG)


def commands_of(page: Path) -> list[str]:
    return [command for command in COMMAND.findall(page.read_text()) if not any(words in command for words in TESTED_ELSEWHERE)]


def as_in_the_manual(output: str) -> str:
    """Remove what depends on the time of the run."""
    lines = [line.rstrip() for line in output.splitlines() if not line.startswith(("record  ", "[WARNING]"))]
    return re.sub(r"(?<=records/)\d{4}-[\dT-]+", "TIME", "\n".join(lines)).strip("\n") + "\n"


@pytest.mark.parametrize("page", [page for page in PAGES if SCREEN.search(page.read_text())], ids=lambda page: page.stem)
def test_each_screen_is_the_output_of_its_command(ansible: AnsibleRunner, page: Path, request: pytest.FixtureRequest) -> None:
    text = page.read_text()

    def with_real_output(screen: re.Match[str]) -> str:
        for folder in ("records", "inventories"):
            shutil.rmtree(ansible.path / folder, ignore_errors=True)
        set_up(ansible, screen[1])
        ended = run(ansible, COMMAND.findall(text[: screen.start()])[-1])
        assert ended.code != EXIT_ERROR, ended.output
        return f"{text[screen.start() : screen.start(2)]}{as_in_the_manual(ended.output)}```"

    current = SCREEN.sub(with_real_output, text)
    if request.config.getoption("regen_all"):
        page.write_text(current)
    else:
        assert text == current


@pytest.mark.parametrize("page", [page for page in PAGES if commands_of(page)], ids=lambda page: page.stem)
def test_the_commands_of_a_page_run_in_their_order(ansible: AnsibleRunner, in_process: InProcess, page: Path) -> None:
    """The reader has diagnosed the cloud once, and saved the files that the page names."""
    set_up(ansible, "healthy")
    assert in_process.playbook("troubleshoot", "-i", "hosts.ini").code == EXIT_OK
    shutil.make_archive(str(ansible.path / "case-4711"), "gztar", ansible.path / "records/latest")
    shutil.copy(EXAMPLES / "required-bgp.yml", ansible.path)
    shutil.copy(ROOT / "tests/fixtures/vtysh/frr_10_summary.txt", ansible.path / "case.txt")
    for expectations in re.findall(r"(?ms)^expectations:.*?(?=^```)", page.read_text()):
        ansible.write("expectations.yml", expectations)

    for command in commands_of(page):
        ended = run(ansible, command)
        expected = EXIT_FAILED if any(words in command for words in FAILING) else EXIT_OK
        assert ended.code == expected, f"{command}\n{ended.output}"


@pytest.mark.parametrize(
    ("limits", "failing"),
    [
        ({}, []),
        ({"site_bgp_peer": "198.51.100.9"}, ["there is no BGP session with 198.51.100.9"]),
        ({"site_bgp_prefix": "192.0.2.0/24"}, ["BGP does not announce 192.0.2.0/24"]),
    ],
)
def test_the_example_checks_fail_only_if_a_required_peer_or_prefix_is_missing(in_process: InProcess, limits: dict, failing: list) -> None:
    set_up(in_process, "healthy")
    example = yaml.safe_load((EXAMPLES / "required-bgp.yml").read_text())
    in_process.write("site.yml", {**example, "limits": example["limits"] | limits})
    ended = in_process.playbook("smoke", "-i", "hosts.ini", "-e", "midonet_check_paths=site.yml")
    diagnosis = in_process.result
    assert ended.code == (EXIT_FAILED if failing else EXIT_OK), ended.output
    assert [finding["message"] for cause in diagnosis["causes"] for finding in cause["findings"]] == failing
    passes = [diagnosis["counts"]["by_check"][check].get("pass", 0) for check in ("site.bgp.peer", "site.bgp.prefix")]
    assert sum(passes) == 2 - len(failing)


def test_a_variable_overrides_the_threshold_of_a_custom_check_and_the_record_keeps_it(in_process: InProcess) -> None:
    set_up(in_process, "healthy")
    checks = f"midonet_check_paths={EXAMPLES / 'required-bgp.yml'}"
    ended = in_process.playbook("smoke", "-i", "hosts.ini", "-e", checks, "-e", "site_bgp_peer=198.51.100.9")
    assert "there is no BGP session with 198.51.100.9" in ended.text
    assert "site_bgp_peer=198.51.100.9" in " ".join(in_process.result["causes"][0]["confirm"])
    assert in_process.playbook("analyse", "-e", "midonet_rules=record").code == EXIT_FAILED
    assert in_process.playbook("analyse", "-e", checks).code == EXIT_OK
