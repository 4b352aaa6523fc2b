# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The stage that watches hosts for a period of time."""

from __future__ import annotations

from collections.abc import Iterator

from ...run.errors import UserError
from ...run.jobs import Counter, Job, Step, Watch
from ...run.stages.collect import responsive_hosts
from ...run.state import Invocation, RunState
from ...texts import t

_DEFAULT_S = 600
_MIN_BATCH_S = 30


def watch(run: RunState) -> Iterator[Step]:
    """Yield the step that samples paths, links and sessions on each responsive host, if the run includes a watch.

    A host also samples its tunnels if a connectivity test has set up endpoints for it.
    """
    if not run.watch:
        return
    seconds = run.record.run.watch_s
    fork_batches = run.record.run.turns
    run.note(
        t("watch.batches" if fork_batches > 1 else "watch.plan", n=len(run.hosts), seconds=seconds, fork_batches=fork_batches), "watch"
    )
    test_params = run.test.params if run.test else {}
    hosts = [host for host in responsive_hosts(run) if run.watch.get(host)]
    jobs: dict[str, Job] = {host: Watch(seconds, {**run.watch[host], **test_params.get(host, {})}) for host in hosts}
    yield Step("Watch", jobs, counter=Counter(t("progress.watched"), hosts, seconds))


def seconds_per_host(invocation: Invocation) -> int:
    """Return how many seconds each host is watched, or 0 if the run includes no watch.

    With more hosts than forks, Ansible runs the hosts in batches, and the batches have to share the total time.

    Raises:
        UserError: There are so few forks that a batch would be too short to be useful.
    """
    total_s = _DEFAULT_S if invocation.playbook.watches else 0
    if invocation.options.minutes and "minutes" in invocation.playbook.options:
        total_s = round(invocation.options.minutes * 60)
    if not total_s:
        return 0
    host_count = len(invocation.hosts)
    fork_batches = invocation.fork_batches(host_count)
    if fork_batches > 1 and total_s < fork_batches * _MIN_BATCH_S:
        advice = "raise --forks or midonet_minutes, or use --limit"
        raise UserError(f"{total_s} s is too short to watch {host_count} hosts in {fork_batches} batches: {advice}")
    return total_s // fork_batches
