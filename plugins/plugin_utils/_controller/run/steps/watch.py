# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Plan a watch."""

from __future__ import annotations

from collections.abc import Iterator

from ...texts import t
from ..errors import UserError
from ..jobs import Counter, Job, Step, Watch
from ..state import Invocation, RunState
from .collect import responsive_hosts

_DEFAULT_S = 600
_MIN_BATCH_S = 30


def watch(run: RunState) -> Iterator[Step]:
    """Sample paths, links and sessions on each host, and the tunnels too if a connectivity test has given it endpoints."""
    if not run.watch:
        return
    seconds, fork_batches = run.record.run.watch_s, run.record.run.turns
    run.note(
        t("watch.batches" if fork_batches > 1 else "watch.plan", n=len(run.hosts), seconds=seconds, fork_batches=fork_batches), "watch"
    )
    of_test = run.test.params if run.test else {}
    hosts = list(filter(run.watch.get, responsive_hosts(run)))
    jobs: dict[str, Job] = {host: Watch(seconds, {**run.watch[host], **of_test.get(host, {})}) for host in hosts}
    yield Step("Watch", jobs, counter=Counter(t("progress.watched"), hosts, seconds))


def seconds_per_host(invocation: Invocation) -> int:
    """Return each host's share of the watch; 0 without one. Raises UserError if there are too few forks for a useful share."""
    total_s = _DEFAULT_S if invocation.playbook.watches else 0
    if invocation.options.minutes and "minutes" in invocation.playbook.options:
        total_s = round(invocation.options.minutes * 60)
    if not total_s:
        return 0
    hosts = len(invocation.hosts)
    fork_batches = invocation.fork_batches(hosts)
    if fork_batches > 1 and total_s < fork_batches * _MIN_BATCH_S:
        advice = "raise --forks or midonet_minutes, or use --limit"
        raise UserError(f"{total_s} s is too short to watch {hosts} hosts in {fork_batches} batches: {advice}")
    return total_s // fork_batches
