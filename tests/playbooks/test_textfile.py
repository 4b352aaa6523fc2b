# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Only a live run of the whole cloud publishes its metrics for node_exporter, as the shipped systemd service does."""

from __future__ import annotations

import errno
import os
import re
import shlex
import stat
from collections.abc import Iterator
from pathlib import Path
from string import Template
from unittest.mock import Mock

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions import host
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.delivery import textfile

from tests.support import ROOT
from tests.support.runs.in_process import InProcess
from tests.support.runs.runner import EXIT_ERROR, EXIT_FAILED

SERVICE = (ROOT / "docs/examples/monitoring/midonet-diagnostics.service").read_text().replace("\\\n", "")
PUBLISH = ("-e", "midonet_textfile_dir=textfiles")


@pytest.fixture(autouse=True)
def published(tmp_path: Path) -> Path:
    """Return the file that an earlier run has published."""
    (tmp_path / "textfiles").mkdir()
    file = tmp_path / "textfiles/midonet.prom"
    file.write_text("earlier")
    return file


@pytest.fixture
def unreachable(monkeypatch: pytest.MonkeyPatch) -> None:
    """Let no host respond, which is the quickest live run."""
    monkeypatch.setattr(host, "collect_or_replay", Mock(return_value=host.HostOutput("not_reached", "timed out")))


@pytest.fixture
def strict_umask() -> Iterator[None]:
    before = os.umask(0o077)
    yield
    os.umask(before)


def service_arguments(**overrides: str) -> list[str]:
    """Return the arguments that the service passes to ansible-playbook."""
    variables = {"ARGS": "", **dict(re.findall(r"^Environment=(\w+)=(.*)", SERVICE, re.MULTILINE)), **overrides}
    [command] = re.findall(r"^ExecStart=(.*)", SERVICE, re.MULTILINE)
    return shlex.split(Template(command).substitute(variables))[1:]


@pytest.mark.usefixtures("unreachable", "strict_umask")
def test_the_service_replaces_the_file_atomically_and_prunes_records(in_process: InProcess, published: Path) -> None:
    arguments = service_arguments(INVENTORY="fleet.yml", TEXTFILE_DIR="textfiles", KEEP_RECORDS="1")
    published.with_name(".midonet.prom.0123456789ab").write_text("left by a killed run")
    with published.open() as scrape_in_progress:
        for _run in range(2):
            assert in_process.run("ansible-playbook", *arguments).code == EXIT_FAILED
        assert scrape_in_progress.read() == "earlier"
    [record] = in_process.records()
    assert published.read_text().rstrip("# \n") == (record / "metrics.prom").read_text().rstrip()
    assert 'outcome="incomplete"} 1' in published.read_text()
    assert stat.S_IMODE(published.stat().st_mode) == 0o644
    assert sorted(file.name for file in published.parent.iterdir()) == [".midonet-incidents.json", published.name]


@pytest.mark.usefixtures("unreachable")
@pytest.mark.parametrize("arguments", [(), ("--limit", "all"), ("-e", "midonet_skip_evidence=cassandra.*")])
def test_smoke_of_all_hosts_publishes_but_the_commands_that_it_suggests_do_not(
    in_process: InProcess, published: Path, arguments: tuple[str, ...]
) -> None:
    assert in_process.play("smoke", *PUBLISH, *arguments).code == EXIT_FAILED
    assert "midonet_diagnosis_outcome" in published.read_text()
    diagnosis = (in_process.records()[0] / "diagnosis.json").read_text()
    assert "ansible-playbook" in diagnosis and "textfile" not in diagnosis


@pytest.mark.usefixtures("unreachable")
def test_a_full_disk_is_reported_and_leaves_the_verdict(in_process: InProcess, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(textfile, "write", Mock(side_effect=OSError(errno.ENOSPC, "No space left on device")))
    ended = in_process.play("smoke", *PUBLISH)
    assert ended.code == EXIT_FAILED
    assert "the metrics in textfiles were not updated: No space left on device" in ended.output


@pytest.mark.parametrize(
    ("playbook", "arguments", "reason"),
    [
        ("troubleshoot", ("-e", f"midonet_replay={ROOT}/tests/inventories/demo-record"), "does not work with midonet_replay"),
        ("troubleshoot", ("--limit", "compute"), "needs a run of the whole cloud"),
        ("watch", ("-e", "midonet_layers=bgp"), "needs a run of the whole cloud"),
        ("smoke", ("-e", "midonet_checks=bgp.*"), "needs a run of the whole cloud"),
        ("smoke", ("--skip-tags", "midonet_bgp"), "needs a run of the whole cloud"),
        ("smoke", ("--check",), "does not work with --check"),
        ("smoke", ("-e", "midonet_textfile_dir=missing"), "=missing is not a directory"),
        ("smoke", ("-e", "midonet_textfile_dir=/bin/sh"), "=/bin/sh is not a directory"),
        ("analyse", (), "only works with troubleshoot, smoke and watch"),
        ("gather", (), "only works with troubleshoot, smoke and watch"),
        ("merge", (), "only works with troubleshoot, smoke and watch"),
    ],
)
def test_other_runs_refuse_to_publish_and_leave_the_file_alone(
    in_process: InProcess, published: Path, playbook: str, arguments: tuple[str, ...], reason: str
) -> None:
    ended = in_process.play(playbook, *PUBLISH, *arguments)
    assert (ended.code, in_process.records(), published.read_text()) == (EXIT_ERROR, [], "earlier")
    assert reason in ended.output
