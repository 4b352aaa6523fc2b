# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test how the controller starts the program that creates the objects of the connectivity test."""

from __future__ import annotations

from pathlib import Path
from unittest.mock import Mock

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.connectivity import stages


@pytest.fixture
def program(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """Return the path of a file that the controller runs instead of objects.py."""
    path = tmp_path / "objects.py"
    monkeypatch.setattr(stages.layers, "role_file", lambda *_: path)
    return path


def create_objects(*, deadline_s: int, ca_file: str = "") -> Output:
    """Run the program on the controller, after a login to the API that has used this CA file."""
    client = Mock(url="", token="", ca_file=ca_file)
    run = Mock(options=Mock(host_deadline=deadline_s), invocation=Mock(is_replay=False, log_in=lambda: client))
    return stages._run_on_controller(run, Mock(run="1", agents={}), "create")


def test_creation_on_the_controller_times_out_and_keeps_its_output(program: Path) -> None:
    program.write_text("import time; print('creating 1', flush=True); time.sleep(5)")
    output = create_objects(deadline_s=1)
    assert (output.state, output.stdout) == ("timeout", "creating 1\n")


def test_creation_on_the_controller_trusts_the_ca_of_the_login(program: Path, tmp_path: Path) -> None:
    program.write_text("import ssl; print(ssl.get_default_verify_paths().cafile)")
    ca_file = tmp_path / "ca.pem"
    ca_file.touch()
    assert create_objects(deadline_s=240, ca_file=str(ca_file)).stdout == f"{ca_file}\n"
