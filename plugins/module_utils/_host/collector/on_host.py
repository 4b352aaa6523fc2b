# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Collect facts locally. Used when gather_facts runs midonet_facts on the host."""

from __future__ import annotations

import hashlib
import os
import subprocess
from typing import Any, Iterable

from .. import facts as host_facts
from ..redaction.outputs import Pseudonymiser
from ..subsets import result, wanted_subsystems
from . import compiled
from .command import Command
from .stream import CollectorOutput, decode

# The collector stops starting commands this long before its deadline.
_RESERVE_S = 3.0


def facts(gather_subset: str | Iterable[str], timeout_s: float) -> dict[str, Any]:
    """The wanted subsystems with their "about". ValueError for an unknown subset."""
    wanted = wanted_subsystems(gather_subset, host_facts.SUBSYSTEMS)
    nonce = os.urandom(16).hex()
    pseudonymiser = Pseudonymiser(os.urandom(32))
    stream = run(script(nonce, timeout_s, pseudonymiser.host_key), timeout_s)
    collected = read(stream, nonce)
    # Ansible may log or print these facts.
    clean = pseudonymiser.scrub_all(collected.outputs, commands(), timeout_s)
    outputs = {(output.command_id, 1): output for output in clean}
    about = {"name": os.uname().nodename, "groups": (), "state": "complete", "reason": "", "clock": {}}
    return result(host_facts.build(outputs, {**about, "generation": collected.generation}), wanted)


def script(nonce: str, timeout_s: float, token_key: str) -> str:
    """The precompiled collector script, preceded by this call's variables (see compile_script in script.py)."""
    key = hashlib.sha256(b"process " + nonce.encode()).hexdigest()[:16]
    soft_deadline_cs = round(max(1.0, timeout_s - _RESERVE_S) * 100)
    return f"nonce={nonce} key={key} soft={soft_deadline_cs} token_key={token_key}{compiled.SCRIPT}"


def run(text: str, timeout_s: float) -> bytes:
    """Run the script and return its output, which may be partial."""
    # run_command has no deadline, and gives no bytes. (What ansible-test thinks of it depends on the Python that it runs with.)
    # pylint: disable-next=ansible-bad-function
    with subprocess.Popen(["/bin/sh", "-s"], stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL) as process:
        try:
            stream, _errors = process.communicate(text.encode(), timeout=timeout_s + _RESERVE_S)
        except subprocess.TimeoutExpired:
            process.kill()
            stream, _errors = process.communicate()
    return stream


def read(stream: bytes, nonce: str) -> CollectorOutput:
    """Decode the output of script()."""
    return decode(stream, nonce, commands())


def commands() -> list[Command]:
    """The commands of script(), in their order."""
    return [Command(commands={}, role="", describes="", **fields) for fields in compiled.COMMANDS]
