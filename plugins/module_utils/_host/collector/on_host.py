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
from ..subsets import BINDINGS, result, wanted_subsystems
from . import compiled
from .command import Command
from .stream import CollectorOutput, decode

# The collector stops starting commands this long before its deadline.
_SHUTDOWN_MARGIN_S = 3.0


def facts(gather_subset: str | Iterable[str], timeout_s: float) -> dict[str, Any]:
    """Run the collector on this host and build facts from its redacted output.

    Args:
        gather_subset: The module option that selects subsystems, such as ["links", "host"].
        timeout_s: The time allowed for the collection.

    Returns:
        The facts of the selected subsystems, with their collection status under "about".

    Raises:
        ValueError: A subset is unknown, or needs the controller.
    """
    subsystems = wanted_subsystems(gather_subset, host_facts.SUBSYSTEMS)
    if BINDINGS in subsystems:
        raise ValueError(f"gather_subset: gather_facts cannot collect {BINDINGS}; use midonet.diagnostics.midonet_facts in a task")
    nonce = os.urandom(16).hex()
    pseudonymiser = Pseudonymiser(os.urandom(32))
    stream = run(script(nonce, timeout_s, pseudonymiser.host_key), timeout_s)
    collected = read(stream, nonce)
    # Redact first, because Ansible may log or print these facts.
    redacted = pseudonymiser.scrub_all(collected.outputs, commands(), timeout_s)
    round_number = 1  # there is only one collection round here
    outputs = {(output.command_id, round_number): output for output in redacted}
    host_details = {"name": os.uname().nodename, "groups": (), "state": "complete", "reason": "", "clock": {}}
    return result(host_facts.build(outputs, {**host_details, "generation": collected.generation}), subsystems)


def script(nonce: str, timeout_s: float, token_key: str) -> str:
    """Return the precompiled collector script, preceded by the shell variables for this call.

    As in script.compile_script(), `key` marks the collector's processes without revealing the nonce, and `soft` is the time after which
    the script begins to stop commands.

    Args:
        nonce: Random hexadecimal digits that identify this call's markers in the output.
        timeout_s: The time allowed for the whole script.
        token_key: The key from which the host derives pseudonyms for secrets.
    """
    key = hashlib.sha256(b"process " + nonce.encode()).hexdigest()[:16]
    soft_deadline_centiseconds = round(max(1.0, timeout_s - _SHUTDOWN_MARGIN_S) * 100)
    return f"nonce={nonce} key={key} soft={soft_deadline_centiseconds} token_key={token_key}{compiled.SCRIPT}"


def run(text: str, timeout_s: float) -> bytes:
    """Run a shell script and return its standard output, which is partial if the shell overran the timeout and was killed."""
    # Ansible's run_command has no deadline and does not return bytes. Whether ansible-test flags Popen depends on its Python version.
    # pylint: disable-next=ansible-bad-function
    with subprocess.Popen(["/bin/sh", "-s"], stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL) as process:
        try:
            stream, _errors = process.communicate(text.encode(), timeout=timeout_s + _SHUTDOWN_MARGIN_S)
        except subprocess.TimeoutExpired:
            process.kill()
            stream, _errors = process.communicate()
    return stream


def read(stream: bytes, nonce: str) -> CollectorOutput:
    """Split the raw output of the precompiled script into each command's output, given the nonce that was passed to script()."""
    return decode(stream, nonce, commands())


def commands() -> list[Command]:
    """Return the commands of the precompiled script in order, with only the fields needed to decode and redact their output."""
    return [Command(commands={}, role="", describes="", **fields) for fields in compiled.COMMANDS]
