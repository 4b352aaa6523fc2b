# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Probe many paths through a routed underlay, after the pings have shown which hosts need it most (docs/internals/verdict.md)."""

from __future__ import annotations

import secrets
import time
from collections.abc import Callable, Collection, Iterator, Sequence
from fnmatch import fnmatchcase

from .....module_utils._host.underlay.path_probes import LISTEN, SEND
from ...analysis.check_config import roles_of
from ...analysis.confirmation.path_probes import PROBE_FACTS
from ...analysis.gc_tuning import without_garbage_collection
from ...fleet.underlay.fabric.path_probe_plan import Prober, among_hosts
from ...grouping import group_by
from ..jobs import Job, RunTestCommand, Step
from ..state import RunState

_TIMEOUT_S = 30  # for each zone; an idle host needs a third of it at most


def probe_paths(run: RunState) -> Iterator[Step]:
    """Send the path probes, if the underlay has several paths."""
    if _is_wanted(run):
        yield from _steps(run, _plan(run))


def repeat_probes(run: RunState, hosts: Collection[str], round_number: int) -> Iterator[Step]:
    """Probe again in a confirmation round, as far as these hosts can, and repeat the flows slowly."""
    if _is_wanted(run):
        repetition = run.analysis.facts.fleet_facts["path_probe_repetition"]
        yield from _steps(run, among_hosts(repetition.probers, hosts), repetition.packets, round_number)


def _steps(run: RunState, plan: Sequence[Prober], slow_packets: int = 0, round_number: int = 0) -> Iterator[Step]:
    """Start a process that counts on each chosen host, and then let the hosts send. So both ends run at once, however few the forks."""
    by_host = group_by(plan, lambda prober: prober.host)
    timeout_s = _TIMEOUT_S * max(map(len, by_host.values()), default=1)
    # A listener ends when its senders have finished. This limit is for a run that is interrupted, or a sender that is cut off.
    expires_s = time.time() + timeout_s * (1 + run.invocation.fork_batches(len(by_host)))
    token = secrets.randbits(31)

    def jobs(command_id: str, words_of: Callable[[Prober], list[object]]) -> dict[str, Job]:
        """Give each host one word for each of its zones, as probe_paths.py reads them."""
        zones = {host: [":".join(map(str, [one.address, one.port, token, *words_of(one)])) for one in own] for host, own in by_host.items()}
        return {
            host: RunTestCommand(command_id, {"probe_zones": words, "probe_slow_packets": slow_packets}, timeout_s, expires_s)
            for host, words in zones.items()
        }

    yield Step("Prepare the path probes", jobs(LISTEN, _words_to_listen), confirmation=round_number)
    yield Step("Send the path probes", jobs(SEND, _words_to_send), confirmation=round_number)


def _words_to_listen(prober: Prober) -> list[object]:
    return ["tunnel" if prober.uses_tunnel_port else "other", *prober.senders]


def _words_to_send(prober: Prober) -> list[object]:
    return [prober.size_bytes, *(f"{peer}%" if peer in prober.optional_peers else peer for peer in prober.peers)]


def _is_wanted(run: RunState) -> bool:
    """Return whether the run has a check that reads the probes, and may send them."""
    record = run.record
    if any(fnmatchcase(command_id, pattern) for command_id in (LISTEN, SEND) for pattern in run.options.skip_evidence):
        return False
    if run.invocation.is_replay:  # round 1 has copied them from the record
        return False
    return any(check.definition.subjects in PROBE_FACTS for check in run.analysis.config.checks_of(*roles_of(record)))


@without_garbage_collection()
def _plan(run: RunState) -> list[Prober]:
    analysis = run.analysis
    analysis.look_up_incidents()
    return analysis.facts.fleet_facts["path_probe_plan"] or []
