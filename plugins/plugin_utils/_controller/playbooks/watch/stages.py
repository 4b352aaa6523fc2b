# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The stage that watches hosts for a period of time."""

from __future__ import annotations

from collections.abc import Iterator

from ...run.jobs import Counter, Job, Step, Watch
from ...run.stages.collect import responsive_hosts
from ...run.state import RunState
from ...texts import t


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
