# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""With midonet_dry_run, nothing contacts a host or prints a verdict."""

from __future__ import annotations

import pytest

from tests.support import ROOT
from tests.support.runs.in_process import InProcess
from tests.support.runs.runner import EXIT_ERROR, EXIT_OK, AnsibleRunner, RunResult

DRY_RUN = ("-e", "midonet_dry_run=true")
WITHOUT_IP_LINK = ("-e", "midonet_skip_evidence=underlay.ip_link")
SUPPORTED = {"troubleshoot", "smoke", "watch", "gather"}
UNSUPPORTED = sorted({path.stem for path in ROOT.glob("playbooks/[a-z]*.yml")} - SUPPORTED)


def assert_only_scripts_were_written(runner: AnsibleRunner, ended: RunResult) -> None:
    """Assert that the record has nothing but the scripts, that each is listed, and that none runs the skipped `ip link`."""
    assert ended.code == EXIT_OK and ended.lines[-1].startswith("Nothing was run"), ended.output
    [record] = runner.records()
    assert {path.name for path in record.iterdir()} == {"manifest.json", "plan"}
    scripts = list(record.glob("plan/*.sh"))
    assert len(scripts) == len(ended.lines[:-1])
    assert not any("ip -s link" in script.read_text() for script in scripts)


@pytest.mark.parametrize("playbook", ["troubleshoot", "smoke", "gather"])
def test_a_dry_run_only_writes_the_scripts(in_process: InProcess, playbook: str) -> None:
    ended = in_process.play(playbook, *DRY_RUN, *WITHOUT_IP_LINK)
    assert_only_scripts_were_written(in_process, ended)
    assert not (in_process.records()[0] / "plan/watch.sh").exists()


@pytest.mark.representative
def test_a_dry_run_of_watch_also_writes_the_script_that_watches(ansible: AnsibleRunner) -> None:
    ended = ansible.play("watch", *DRY_RUN, *WITHOUT_IP_LINK)
    assert_only_scripts_were_written(ansible, ended)
    assert (ansible.records()[0] / "plan/watch.sh").exists()


@pytest.mark.parametrize("arguments", [*UNSUPPORTED, "gather -e midonet_handover=a1:/srv"])
def test_other_playbooks_refuse_a_dry_run(in_process: InProcess, arguments: str) -> None:
    ended = in_process.play(*arguments.split(), *DRY_RUN)
    [message] = ended.lines
    assert ended.code == EXIT_ERROR and "midonet_dry_run" in message
    assert in_process.records() == []


def test_a_role_refuses_a_dry_run(in_process: InProcess) -> None:
    assert "midonet_dry_run only works" in in_process.refusal("role", {"midonet_dry_run": True}, role="connectivity")


def test_a_module_refuses_a_dry_run(ansible: AnsibleRunner) -> None:
    play = {"hosts": "all", "vars": {"midonet_dry_run": True}, "tasks": [{"midonet.diagnostics.flows_info": {}}]}
    ended = ansible.own_playbook([play], "-i", "fleet.yml")
    assert ended.code != EXIT_OK and "midonet_dry_run only works" in ended.output, ended.output
    assert ansible.records() == []


def test_a_dry_run_of_only_some_hosts_is_refused(in_process: InProcess) -> None:
    in_process.write("more.yml", "compute: {hosts: {c2: {midonet_dry_run: true}}}")
    ended = in_process.play("troubleshoot", "-i", "more.yml")
    assert ended.code == EXIT_ERROR and "only some hosts" in ended.output, ended.output
    assert in_process.records() == []
