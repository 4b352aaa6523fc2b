# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The stage that watches hosts for a period of time."""

from __future__ import annotations

from collections.abc import Iterator

from ...run.jobs import Counter, Job, Step, Watch
from ...run.stages.collect import responsive_hosts
from ...run.state import RunState
from ...texts import sentence


def watch(run: RunState) -> Iterator[Step]:
    """Yield the step that samples paths, links and sessions on each responsive host, if the run includes a watch.

    A host also samples its tunnels if a connectivity test has set up endpoints for it.
    """
    if not run.watch:
        return
    seconds = run.record.run.watch_s
    fork_batches = run.record.run.turns
    run.note(
        sentence(
            t"{len(run.hosts):host} in {fork_batches} batches of {seconds} s; "
            t"with --forks {len(run.hosts)} they would all be watched at once"
        )
        if fork_batches > 1
        else sentence(t"{len(run.hosts):host} for {seconds} s; Ctrl-C ends it with what was seen"),
        "watch",
    )
    test_params = run.test.params if run.test else {}
    hosts = [host for host in responsive_hosts(run) if run.watch.get(host)]
    jobs: dict[str, Job] = {host: Watch(seconds, {**run.watch[host], **test_params.get(host, {})}) for host in hosts}
    yield Step("Watch", jobs, counter=Counter("watch", hosts, seconds))
