# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Let one host of a task answer a question about the topology for all hosts of its cloud, so that ZooKeeper is read only once."""

from __future__ import annotations

import contextlib
import fcntl
import hashlib
import json
import time
from collections.abc import Callable, Mapping
from typing import Any

from ....module_utils._host.collector import nsdb_journal
from ..run import nsdb_partial_read
from ..run.errors import EarlyEnd, UserError
from ..run.topology_readers import NSDB_COMMAND
from .base import BaseAction
from .current_run import is_lockstep, private_file, write_private
from .host import TaskHost
from .internals import context

Result = dict[str, Any]


def once_per_cloud(action: BaseAction, task_vars: Mapping[str, Any], arguments: Mapping[str, Any], answer: Callable[[], Result]) -> Result:
    """Return the result of `answer`, or the one that another host has got for the same task, arguments and cloud.

    No host gets the same result twice, so loops and retries read again. A host that cannot reach NSDB answers for itself.

    Raises:
        UserError: `answer` has raised it, here or for the other host.
    """
    batch = task_vars.get("ansible_play_batch") or ()
    if len(batch) < 2 or action._task.run_once:
        return answer()
    host = TaskHost.of(action, task_vars)
    cloud = _cloud_of(host)
    if cloud is None:
        return answer()
    # Unless the hosts wait for each other, this one may have changed something since an earlier read began.
    not_before = 0 if is_lockstep(context.play_strategy(action._task)) else time.monotonic()
    key = ascii((context.task_id(action._task), batch, cloud, sorted(arguments.items()), host.options))
    name = f"answer-{hashlib.sha256(key.encode()).hexdigest()}"
    with private_file(f"{name}-hosts").open("a+", encoding="utf-8") as takers:
        fcntl.flock(takers, fcntl.LOCK_EX)
        takers.seek(0)
        file = private_file(name)
        shared = json.loads(file.read_bytes()) if file.exists() and host.name not in takers.read().splitlines() else None
        if shared is None or shared["began"] < not_before:
            file.unlink(missing_ok=True)
            takers.truncate(0)
            shared = _attempt(answer)
            if "unreachable" not in shared["result"]:
                with contextlib.suppress(EarlyEnd):  # with a full disk, the next host reads for itself
                    write_private(file, json.dumps(shared).encode())
        takers.write(f"{host.name}\n")
    if shared["error"]:
        raise UserError(shared["error"])
    result: Result = shared["result"]
    return result


def _cloud_of(host: TaskHost) -> object:
    """Return when the topology that a host reads was created, or None if it reads none. A play may have hosts of several clouds."""
    if host.options.replay:
        return None
    readers = [nsdb_partial_read.restrict(command, nsdb_partial_read.of_lists(())) for command in host.commands(NSDB_COMMAND)]
    return next((nsdb_journal.header_of(output).get("created") for output in host.run(readers).outputs), None)


def _attempt(answer: Callable[[], Result]) -> dict[str, Any]:
    began = time.monotonic()
    try:
        return {"began": began, "result": answer(), "error": ""}
    except UserError as error:
        return {"began": began, "result": {}, "error": str(error)}
