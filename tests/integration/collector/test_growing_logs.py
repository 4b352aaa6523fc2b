# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A log that grows without end cannot hold up a run: the collector reads a fixed amount of it, and passes on less."""

from __future__ import annotations

import contextlib
import threading
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path

from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output

from tests.support.hosts.commands import COMMANDS
from tests.support.hosts.shells import Run

FRAME = "\tat org.midonet.midolman.PacketWorkflow.process(PacketWorkflow.scala:301)\n"
EXCEPTION = f"2027.01.01 04:33:05.100 ERROR [packet-worker-0] packet-processor -  Exception while processing packet\n{FRAME * 20}"
BLOCK = EXCEPTION.encode() * 1000
MAX_BLOCKS = 100


@contextlib.contextmanager
def growing(log: Path) -> Iterator[None]:
    """Append exceptions to a log as fast as possible during a `with` block, up to a limit that spares the disk."""
    is_over = threading.Event()

    def write() -> None:
        with log.open("ab", buffering=0) as stream:
            for _block in range(MAX_BLOCKS):
                if not is_over.wait(0.001):
                    stream.write(BLOCK)

    log.write_bytes(BLOCK)
    writer = threading.Thread(target=write)
    writer.start()
    try:
        yield
    finally:
        is_over.set()
        writer.join()
        log.unlink()


def log_in(root: Path, name: str) -> Path:
    directory = root / "var/log/midolman"
    directory.mkdir(parents=True)
    return directory / name


def collected(command_id: str, root: Path) -> Output:
    """Run a real command on the agent's files below a directory."""
    command = COMMANDS[command_id]
    texts = {generation: text.replace("find_service agent", f"service_root={root}") for generation, text in command.commands.items()}
    run = Run([replace(command, commands=texts)])
    assert run.left == []
    [output] = run.outputs.values()
    return output


def test_a_growing_log_gives_its_newest_records(tmp_path):
    with growing(log_in(tmp_path, "midolman.log")):
        output = collected("agent.log", tmp_path)
    assert output.state == "ok"
    assert "Exception while processing packet" in output.stdout
    assert len(output.stdout) < 61_000


def test_the_watchdog_log_is_not_searched_for_line_breaks_beyond_its_end(tmp_path):
    """A log that was truncated under its writer begins with a hole as large as all that it ever held."""
    with log_in(tmp_path, "upstart-stderr.log").open("wb") as log:
        log.seek(100_000_000)
        log.write(b"\nthe newest line\n")
    output = collected("agent.watchdog_log", tmp_path)
    assert output.state == "ok"
    assert output.stdout.endswith("the newest line\n")
