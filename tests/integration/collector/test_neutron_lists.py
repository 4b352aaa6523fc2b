# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test how an API host finds its credentials for Neutron, and the Python of its OpenStack client."""

from __future__ import annotations

from pathlib import Path

import pytest

from tests.support.hosts.commands import COMMANDS
from tests.support.hosts.shells import Run, available_shells, make_command

COMMAND = COMMANDS["topology.neutron"].commands["any"]


@pytest.mark.parametrize("shell", available_shells())
def test_credentials_are_read_from_the_openrc_file_without_running_it(tmp_path: Path, shell: str) -> None:
    """The client's fake Python prints the user, the URL and the password's length. Sourcing the file would create "ran"."""
    (tmp_path / "bin").mkdir()
    python = '#!/bin/sh\necho "$OS_USERNAME at $OS_AUTH_URL with ${#OS_PASSWORD}"\n'
    for name, text in {"openstack": f"#!{tmp_path}/bin/python3.0\n", "python3.0": python}.items():
        program = tmp_path / "bin" / name
        program.write_text(text)
        program.chmod(0o755)
    credentials = tmp_path / "adminrc"
    credentials.write_text(
        f"touch {tmp_path}/ran\nread -r unused\nexport OS_USERNAME='admin'  # a comment\n"
        'export OS_AUTH_URL=http://127.0.0.1:5000/v3 OS_PASSWORD="Canary9x7Q"; export OS_PASSWORD=$unused\n'
    )
    command = COMMAND.replace("/root/adminrc", str(credentials)).replace("/root/", f"{tmp_path}/none/")
    path = f"{tmp_path / 'bin'}:/usr/bin:/bin"
    run = Run([make_command("neutron", command)], shell, path=path)
    assert run.outputs["neutron"].stdout == "admin at http://127.0.0.1:5000/v3 with 10\n"
    assert b"Canary9x7Q" not in run.raw and not (tmp_path / "ran").exists()


def test_missing_credentials_are_reported_without_failing() -> None:
    output = Run([make_command("neutron", COMMAND)], path="/usr/bin:/bin").outputs["neutron"]
    assert (output.exit_code, output.stdout) == (0, "")
    assert "no credentials for Neutron" in output.stderr
