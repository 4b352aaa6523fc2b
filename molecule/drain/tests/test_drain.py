# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The example drains the one compute host at fault, although all the others fail to reach it."""

import os
import re

DIRECTORY = os.environ["MOLECULE_EPHEMERAL_DIRECTORY"]


def test_only_the_host_at_fault_is_drained(host):
    assert re.findall(r'"draining (\w+), ', host.file(f"{DIRECTORY}/output.txt").content_string) == ["compute2"]
    assert host.file(f"{DIRECTORY}/exit_code.txt").content_string.strip() == "0"


def test_all_layers_share_one_record_which_does_not_become_the_latest(host):
    names = host.file(f"{DIRECTORY}/records").listdir()
    assert len([name for name in names if name.startswith("2")]) == 1
    assert "latest" not in names
