#!/usr/bin/env python3
"""Run a command in the guest, through a directory that both sides share. As a program, this stands in for Ansible's ssh client."""

from __future__ import annotations

import os
import sys
import tempfile
import time
from pathlib import Path
from typing import NamedTuple

POLL_S = 0.02
TIMEOUT_S = 540


class Result(NamedTuple):
    """The outcome of a command."""

    code: int
    stdout: bytes
    stderr: bytes


def run(spool: Path, command: str, stdin: bytes = b"") -> Result:
    """Queue a shell command for tests/kernel/inside/serve.py and wait for it."""
    job = Path(tempfile.mkdtemp(dir=spool))
    (job / "command").write_text(command)
    (job / "stdin").write_bytes(stdin)
    (spool / "queue" / job.name).touch()
    deadline = time.monotonic() + TIMEOUT_S
    while not (job / "code").exists():
        if time.monotonic() > deadline:
            console = (spool / "console").read_text(errors="replace")
            raise TimeoutError(f"the guest did not finish {command[:200]!r}; its console ends with:\n{console[-2000:]}")
        time.sleep(POLL_S)
    return Result(int((job / "code").read_text()), (job / "stdout").read_bytes(), (job / "stderr").read_bytes())


def main() -> int:
    """Ignore ssh's options and run its last argument."""
    # Ansible asks for a terminal when it has nothing to send, and then leaves standard input open.
    stdin = b"" if "-tt" in sys.argv else sys.stdin.buffer.read()
    result = run(Path(os.environ["GUEST_SPOOL"]), sys.argv[-1], stdin)
    sys.stdout.buffer.write(result.stdout)
    sys.stderr.buffer.write(result.stderr)
    return result.code


if __name__ == "__main__":
    sys.exit(main())
