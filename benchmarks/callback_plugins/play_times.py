# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Append to the file $PLAY_TIMES what has been used when each play begins. large.py reads it."""

from __future__ import annotations

import json
import multiprocessing
import os
import time
from pathlib import Path
from typing import Any

from ansible.plugins.callback import CallbackBase


class CallbackModule(CallbackBase):
    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "aggregate"
    CALLBACK_NAME = "play_times"

    def v2_playbook_on_play_start(self, play: Any) -> None:
        for worker in multiprocessing.active_children():
            worker.join()  # its time counts once it has been waited for
        server_ticks = sum(map(int, Path(f"/proc/{os.environ['SERVER_PID']}/stat").read_text().split()[13:15]))
        processor_s = sum(os.times()[:4]) + server_ticks / os.sysconf("SC_CLK_TCK")
        with Path(os.environ["PLAY_TIMES"]).open("a") as log:
            print(json.dumps([play.name, time.monotonic(), processor_s]), file=log)
