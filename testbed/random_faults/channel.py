"""Start the resident program over a host's channel, and send it requests."""

from __future__ import annotations

import itertools
import json
import queue
import re
import shlex
import subprocess
from collections.abc import Callable, Iterable, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from pathlib import Path
from threading import Thread
from typing import Any

import msgspec

from random_faults.errors import ExperimentError, HostLostError

# Each module comes after those that it imports.
MODULES = ("namespaces", "dhcp", "connections", "system", "main")
READY = "resident program is ready"
LOADER = f"""\
import json, sys, types
print({READY!r}, flush=True)
for name, source in json.loads(sys.stdin.readline()).items():
    module = sys.modules[name] = types.ModuleType(name)
    exec(compile(source, name, "exec"), vars(module))
module.main()
"""
REPLY_SECONDS = 60
SCRIPT_SECONDS = 300
STATUS = "@@ exit status"


class Output(msgspec.Struct, frozen=True):
    text: str
    succeeded: bool


def in_parallel[T, R](function: Callable[[T], R], items: Iterable[T]) -> list[R]:
    with ThreadPoolExecutor(32) as pool:
        return list(pool.map(function, items))


def _sources() -> dict[str, str]:
    directory = Path(__file__).with_name("resident")
    return {f"random_faults.resident.{name}": (directory / f"{name}.py").read_text() for name in MODULES}


class Channel:
    """The connection to one host's resident program."""

    def __init__(self, host: str, command: Sequence[str]) -> None:
        self.host = host
        self._ids = itertools.count()
        self._lines: queue.SimpleQueue[str] = queue.SimpleQueue()
        # In its own process group, the channel survives Ctrl-C and can still carry the undo.
        self._process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True, start_new_session=True)
        Thread(target=self._read_lines, daemon=True).start()
        self._send(f"exec python3 -c {shlex.quote(LOADER)}")
        # A shell reads ahead, so it would swallow anything that is sent before Python runs.
        while READY not in self._next_line(REPLY_SECONDS):
            pass
        self._send(json.dumps(_sources()))

    def _read_lines(self) -> None:
        for line in self._process.stdout or ():
            self._lines.put(line)
        self._lines.put("")

    def _send(self, line: str) -> None:
        try:
            print(line, file=self._process.stdin, flush=True)
        except (OSError, ValueError):
            raise HostLostError(f"{self.host}: the channel has closed") from None

    def _next_line(self, seconds: float) -> str:
        with suppress(queue.Empty):
            if line := self._lines.get(timeout=seconds):
                return line
        self.close()
        raise HostLostError(f"{self.host}: the channel has closed or does not answer")

    def request(self, name: str, /, **arguments: Any) -> Any:
        """Call a function of the resident program and return its result."""
        request_id = next(self._ids)
        self._send(json.dumps({"id": request_id, "name": name, "arguments": arguments}))
        reply: dict[str, Any] = {}
        # The reply to an interrupted request may come first.
        while reply.get("id") != request_id:
            line = self._next_line(REPLY_SECONDS + arguments.get("seconds", 0))
            reply = json.loads(line) if line.startswith("{") else {}
        if "error" in reply:
            raise ExperimentError(f"{self.host}: {name}: {reply['error']}")
        return reply["result"]

    def run(self, commands: Sequence[str]) -> list[Output]:
        """Run commands in one shell, each even if an earlier one has failed."""
        if not commands:
            return []
        script = "\n".join(f'{command}\necho "{STATUS} $?"' for command in commands)
        text = self.request("run", script=script, seconds=SCRIPT_SECONDS)
        outputs = [Output(output, status == "0") for output, status in re.findall(rf"(?s)(.*?){STATUS} (\d+)\n", text)]
        if len(outputs) != len(commands):
            raise HostLostError(f"{self.host}: a command did not end: {commands[len(outputs)]}")
        return outputs

    def close(self) -> None:
        """End the resident program by closing its input."""
        with suppress(OSError):
            if self._process.stdin:
                self._process.stdin.close()
        try:
            self._process.wait(5)
        except subprocess.TimeoutExpired:
            self._process.terminate()
