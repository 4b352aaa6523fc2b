# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Start and undo the opt-in tools, such as tcpdump."""

from __future__ import annotations

from collections.abc import Iterator

from ...run.jobs import Round, Step
from ...run.stages.collect import responsive_hosts
from ...run.state import RunState
from ...texts.plain import plain


def announce(run: RunState, host: str, action: str) -> None:
    """Print what an opt-in tool will do on a host, or would do in check mode."""
    run.say(plain(f"{host}: would {action}" if run.invocation.is_check_mode else f"{host}: will {action}"))


def start_tools(run: RunState) -> Iterator[Step]:
    """Start the opt-in tools, such as tcpdump, on the hosts that responded.

    Each tool undoes its changes after a while, even if the run never reaches undo_tools().
    """
    run.tools = {host: run.tools[host] for host in responsive_hosts(run) if host in run.tools}
    yield Step("Start the opt-in tools", dict(run.tools))


def undo_tools(run: RunState) -> Iterator[Step]:
    """Collect the results of the opt-in tools, such as tcpdump, and undo their changes on the hosts."""
    yield Step("Undo the opt-in tools", {host: Round(job.number + 1, job.params, ["vm.undo"]) for host, job in run.tools.items()})
