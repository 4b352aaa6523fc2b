# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Make the state of a run, for tests and tools that call a single stage on a record."""

from __future__ import annotations

from typing import Any

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.playbooks import playbook_named
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run import options
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.state import Invocation, RunState


def state_of(record: Record, playbook: str = "troubleshoot", **variables: Any) -> RunState:
    """Return a run that has this record open, may collect from all its hosts, and prints nothing."""
    given = options.read(options.Options, variables, lambda value: value)
    invocation = Invocation(playbook_named(playbook), given, record.run, record.path.parent, _no_login, available=record.hosts())
    run = RunState(invocation, lambda _text: None, hosts=record.hosts())
    run.open(record)
    return run


def _no_login() -> Any:
    raise AssertionError("there is no API to log in to")
