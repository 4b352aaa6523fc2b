"""With midonet_dry_run, nothing contacts a host or prints a verdict."""

from __future__ import annotations

import json

import pytest

from tests.support.runs.in_process import InProcess
from tests.support.runs.runner import ROOT, AnsibleRunner

DRY = ("-e", "midonet_dry_run=true")
SUPPORTED = {"troubleshoot", "smoke", "watch", "gather"}
OTHERS = sorted({path.stem for path in ROOT.glob("playbooks/[a-z]*.yml")} - SUPPORTED)


@pytest.mark.parametrize("playbook", [pytest.param("troubleshoot", marks=pytest.mark.representative), "smoke", "watch", "gather"])
def test_it_only_writes_the_scripts(ansible: AnsibleRunner, playbook: str) -> None:
    ended = ansible.play(playbook, *DRY, "-e", "midonet_skip_evidence=underlay.ip_link")
    assert ended.code == 0 and ended.lines[-1].startswith("Nothing was run"), ended.output
    (record,) = ansible.records()
    assert {path.name for path in record.iterdir()} == {"manifest.json", "plan"}
    scripts = sorted((record / "plan").glob("*.sh"))
    assert len(scripts) == len(ended.lines) - 1
    assert not any("ip -s link" in script.read_text() for script in scripts)
    assert (record / "plan/watch.sh").exists() == (playbook == "watch")


@pytest.mark.newest_only
@pytest.mark.parametrize("arguments", [*OTHERS, "gather -e midonet_handover=a1:/srv"])
def test_other_playbooks_refuse_it(in_process: InProcess, arguments: str) -> None:
    ended = in_process.play(*arguments.split(), *DRY)
    assert (ended.code, len(ended.lines), in_process.records()) == (4, 1, []), ended.output
    assert "midonet_dry_run" in ended.output


@pytest.mark.newest_only
@pytest.mark.parametrize("work", [{"roles": ["midonet.diagnostics.connectivity"]}, {"tasks": [{"midonet.diagnostics.flows_info": {}}]}])
def test_roles_and_modules_refuse_it(ansible: AnsibleRunner, work: dict) -> None:
    (ansible.path / "own.yml").write_text(json.dumps([{"hosts": "all", "gather_facts": False, "vars": {"midonet_dry_run": True}, **work}]))
    ended = ansible.run("ansible-playbook", "own.yml", "-i", "fleet.yml")
    assert ended.code != 0 and "midonet_dry_run only works" in ended.output and not ansible.records(), ended.output


@pytest.mark.newest_only
def test_it_is_refused_for_a_part_of_the_fleet(ansible: AnsibleRunner) -> None:
    (ansible.path / "more.yml").write_text("compute: {hosts: {c2: {midonet_dry_run: true}}}")
    ended = ansible.play("troubleshoot", "-i", "more.yml")
    assert ended.code == 4 and "only some hosts" in ended.output and not ansible.records(), ended.output
