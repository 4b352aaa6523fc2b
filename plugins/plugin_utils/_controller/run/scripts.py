# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Save the scripts that hosts will run, and tell whether a run failed because the collector itself is broken."""

from __future__ import annotations

import secrets
import subprocess
from collections import Counter
from collections.abc import Iterable, Sequence

from ....module_utils._host.collector.command import Command
from ....module_utils._host.collector.script import compile_script
from ....module_utils._host.collector.stream import NOT_RUN, decode
from ....module_utils._host.underlay.watch import COMMAND as WATCH_COMMAND
from ..record.commands import select
from ..record.manifest import PlannedHost
from ..record.record import Record
from ..texts import count
from . import loaders, topology_readers
from .errors import one_line
from .record_dir import short_path


def raise_if_collector_is_broken(record: Record) -> None:
    """Raise RuntimeError if the collector script ran on no host and fails on the controller too, so the hosts are not to blame."""
    entries = map(record.host, record.hosts())
    ran_nowhere = all(entry.state == "failed" and entry.reason.startswith(NOT_RUN) for entry in entries)
    if not record.hosts() or not ran_nowhere:
        return
    local_error = try_collector()
    if local_error:
        raise RuntimeError(f"the collector does not run on the controller either: {local_error}")


def try_collector() -> str:
    """Run the collector script on the controller with no commands, and return a one-line error, or "" if it works."""
    nonce = secrets.token_hex(16)
    script = compile_script((), nonce, 5.0, {})
    try:
        process = subprocess.run(
            ["/bin/sh", "-s"], input=script.encode("utf-8", "surrogateescape"), capture_output=True, timeout=10, check=False
        )
    except (OSError, subprocess.TimeoutExpired) as error:
        return one_line(error)
    if decode(process.stdout, nonce, ()).complete:
        return ""
    return one_line(process.stderr.decode("utf-8", "replace")) or f"exit code {process.returncode} and no output"


def write_scripts(record: Record, commands: Sequence[Command], hosts: Iterable[PlannedHost], deadline_s: float) -> list[str]:
    """Save the shell scripts that the hosts will run under plan/ in the record, for auditing.

    There is one for each round and combination of groups, for the watch, and for each source of the topology. Per-host values, such as ping
    targets, appear as upper-case placeholders.

    Returns:
        One line per script, with its numbers of hosts and commands and its path.
    """
    lines = []
    placeholders = {name: name.upper() for command in commands for name in command.needs}

    def write(name: str, selected: Sequence[Command], host_count: int) -> None:
        """Save the selected commands as plan/NAME.sh with a dummy nonce, and add the script's summary to `lines`."""
        file = f"plan/{name}.sh"
        record.write_text(file, compile_script(selected, "0" * 32, deadline_s, placeholders))
        counts = f"{count(host_count, 'host'):>10}  {count(len(selected), 'command'):>12}"
        lines.append(f"{counts}  {short_path(record.path / file)}")

    hosts_per_combination = Counter(tuple(sorted(host.groups)) for host in hosts)
    for groups, host_count in sorted(hosts_per_combination.items()):
        for round_number in (1, 2):
            selected = topology_readers.without_api_details(select(commands, groups, round_number, params=placeholders))
            write(f"round-{round_number}-{'-'.join(groups)}", selected, host_count)
    if record.run.watch_s:
        write("watch", [command for command in commands if command.id == WATCH_COMMAND], hosts_per_combination.total())
    by_source = {
        "nsdb": (topology_readers.NSDB_COMMAND,),
        "files": (topology_readers.FILES_COMMAND,),
        "api": topology_readers.API_DETAILS,
        "neutron": (topology_readers.NEUTRON_COMMAND,),
    }
    for source, command_ids in by_source.items():
        selected = [command for command in commands if command.id in command_ids]
        if any(loaders.runs_on(command, groups) for command in selected for groups in hosts_per_combination):
            write(f"topology-{source}", selected, 1)
    return lines
