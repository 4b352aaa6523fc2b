# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Probe many paths through a routed underlay, after the pings have shown which hosts need it most (docs/internals/fabric.md)."""

from __future__ import annotations

import secrets
import time
from collections.abc import Iterator
from fnmatch import fnmatchcase

from .....module_utils._host.underlay.path_probes import LISTEN, SEND
from ...analysis.check_config import roles_of
from ...analysis.gc_tuning import without_garbage_collection
from ...fleet.underlay.path_probe_plan import Prober
from ..jobs import Job, RunTestCommand, Step
from ..state import RunState

_TIMEOUT_S = 30  # datagrams take a few seconds, but a busy host may need most of it for TCP connections that time out
_SUBJECTS = "fleet.probed_pairs"


def probe_paths(run: RunState) -> Iterator[Step]:
    """Start a process that counts on each chosen host, and then let the hosts send. So both ends run at once, however few the forks."""
    plan = _plan(run) if _is_wanted(run) else {}
    if not plan:
        return
    # A listener ends when its senders have finished. This limit is for a run that is interrupted, or a sender that is cut off.
    expires_s = time.time() + _TIMEOUT_S * (1 + run.invocation.fork_batches(len(plan)))
    token = secrets.randbits(31)

    def job(command_id: str, prober: Prober, others: list[str]) -> Job:
        params = {
            "tunnel_address": prober.address,
            "probe_port": prober.port,
            "probe_port_kind": "tunnel" if prober.uses_tunnel_port else "other",
            "probe_token": token,
            "probe_size": prober.size_bytes,
            "probe_peers": others or ["none"],
        }
        return RunTestCommand(command_id, params, _TIMEOUT_S, expires_s)

    yield Step("Prepare the path probes", {host: job(LISTEN, prober, prober.senders) for host, prober in plan.items()})
    yield Step("Send the path probes", {host: job(SEND, prober, prober.peers) for host, prober in plan.items()})


def _is_wanted(run: RunState) -> bool:
    """Return whether the run has a check that reads the probes, and may send them."""
    record = run.record
    if record.run.playbook.skips_second_round and not run.invocation.tests_connectivity:
        return False
    if any(fnmatchcase(command_id, pattern) for command_id in (LISTEN, SEND) for pattern in run.options.skip_evidence):
        return False
    if run.invocation.is_replay:  # round 1 has copied them from the record
        return False
    return any(check.definition.subjects == _SUBJECTS for check in run.analysis.config.checks_of(*roles_of(record)))


@without_garbage_collection()
def _plan(run: RunState) -> dict[str, Prober]:
    return run.analysis.facts.fleet_facts["path_probe_plan"] or {}
