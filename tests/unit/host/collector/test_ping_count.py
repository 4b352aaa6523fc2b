# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The number of pings to a tunnel peer. `ping` and `id` are stand-ins: the first prints its arguments, and only LIVE answers."""

from __future__ import annotations

import os
import re
from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run import loaders
from support import Run

LIVE, DEAD = "192.0.2.2", "192.0.2.3"


@pytest.mark.parametrize(
    ("uid", "params", "counts"),
    [(0, {"tunnel_pings": "60"}, ("60", "20")), (1000, {"tunnel_pings": "60"}, ("20", "20")), (0, {}, ("20", "20"))],
    ids=["large zone", "without root", "small zone"],
)
def test_only_a_peer_that_answers_gets_more_pings(tmp_path: Path, uid: int, params: dict[str, str], counts: tuple[str, str]) -> None:
    stand_ins = {"ping": f'echo "$*"; case $* in *{DEAD}) exit 1; esac', "id": f"echo {uid}", "ip": ":"}
    for name, script in stand_ins.items():
        (tmp_path / name).write_text(f"#!/bin/sh\n{script}\n")
        (tmp_path / name).chmod(0o755)
    [command] = (command for command in loaders.commands() if command.id == "underlay.ping")
    all_params = {**params, "tunnel_address": "192.0.2.1", "tunnel_peers": [LIVE, DEAD]}
    output = Run([command], params=all_params, path=f"{tmp_path}:{os.environ['PATH']}").outputs[command.id].stdout
    assert dict(re.findall(r"^### (\S+)\n.*-c (\d+) ", output, re.MULTILINE)) == dict(zip((LIVE, DEAD), counts, strict=True))
