# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Report each call of the collection's transport to ../calls.py, which may respond in the host's place.

This is a callback plugin only because Ansible loads those before it forks. Everything above the transport runs as it does against a real
cloud, and not as a replay.
"""

from __future__ import annotations

import json
import os
import re
import socket
import time
from collections.abc import Sequence
from dataclasses import replace
from typing import Any

from ansible.plugins.callback import CallbackBase
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Command, Output, Params
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.stream import CollectorOutput
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions.transport import NotReached, Transport

_run_on_host = Transport.run
_NEUTRON_QUESTION = re.compile(r"neutron_question='([0-9a-f ]+)'")
_TRUE_CLOCK = {"skew_s": 0.0, "skew_error_s": 0.03}


class CallbackModule(CallbackBase):
    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "aggregate"
    CALLBACK_NAME = "report_calls"

    def v2_playbook_on_start(self, playbook: object) -> None:
        Transport.run = _run


def _run(
    transport: Transport, commands: Sequence[Command], params: Params | None, deadline_s: float, round_number: int = 1, token_key: str = ""
) -> CollectorOutput:
    collected = CollectorOutput(complete=True, host_epoch_s=time.time())
    reply = _report(str(transport._task_vars["inventory_hostname"]), round_number, commands)
    if reply is None:
        return _run_on_host(transport, commands, params, deadline_s, round_number, token_key)
    if "not_reached" in reply:
        raise NotReached(reply["not_reached"])
    real = [command for command in commands if command.id in reply["to_run"]]
    if real:
        collected = _run_on_host(transport, real, params, deadline_s, round_number, token_key)
    generated = [Output(**fields) for fields in reply["outputs"]]
    return replace(collected, outputs=[*generated, *collected.outputs], generation="v5", clock=_TRUE_CLOCK)


def _report(host: str, round_number: int, commands: Sequence[Command]) -> Any:
    question = _NEUTRON_QUESTION.search("".join(text for command in commands for text in command.commands.values()))
    endpoints = [bytes.fromhex(word).decode() for word in question[1].split()] if question else []
    call = [host, round_number, [command.id for command in commands], endpoints]
    with socket.socket(socket.AF_UNIX) as connection:
        connection.connect(os.environ["MOVING_CALLS"])
        connection.sendall(json.dumps(call).encode() + b"\n")
        return json.loads(connection.makefile("rb").readline())
