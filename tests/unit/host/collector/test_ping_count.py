# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The number of pings to a tunnel peer. `ping` and `id` are stand-ins: the first prints its arguments, and only LIVE answers."""

from __future__ import annotations

import re
from pathlib import Path

import pytest

from tests.support.hosts.commands import COMMANDS
from tests.support.hosts.shells import path_with_fakes, run_command

LIVE, DEAD = "192.0.2.2", "192.0.2.3"


@pytest.mark.parametrize(
    ("uid", "params", "expected_counts"),
    [
        pytest.param(0, {"tunnel_pings": "60"}, {LIVE: "60", DEAD: "20"}, id="large zone"),
        pytest.param(1000, {"tunnel_pings": "60"}, {LIVE: "20", DEAD: "20"}, id="without root"),
        pytest.param(0, {}, {LIVE: "20", DEAD: "20"}, id="small zone"),
    ],
)
def test_only_a_peer_that_answers_gets_more_pings(tmp_path: Path, uid: int, params: dict, expected_counts: dict) -> None:
    """The default is 20, and a large zone asks for more. Without root, or to a dead peer, more would not end within the timeout."""
    path = path_with_fakes(tmp_path, {"ping": f'echo "$*"; case $* in *{DEAD}) exit 1; esac', "id": f"echo {uid}", "ip": ":"})
    all_params = {**params, "tunnel_address": "192.0.2.1", "tunnel_peers": [LIVE, DEAD]}
    output = run_command(COMMANDS["underlay.ping"], params=all_params, path=path).stdout
    # Each peer has a heading, followed by the arguments of its ping.
    count_by_peer = dict(re.findall(r"^### (\S+)\n.*-c (\d+) ", output, re.MULTILINE))
    assert count_by_peer == expected_counts
