# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""How long a watch lasts, and how it is split into calls."""

from __future__ import annotations

import math
from collections.abc import Mapping
from typing import Any

from ..record.names import safe_name
from ..record.playbooks import Playbook
from .errors import UserError

_DEFAULT_S = 600
# Ansible hands over a call's output only when the call ends. Short calls let Ctrl-C or a broken connection lose little.
CALL_S = 20
# Each call is kept as a round of its own.
FIRST_ROUND = 3
PLAN_FILE = "plan/watch.json"

_SHORTEST_TURN_S = 30


def test_params_file(host: str) -> str:
    """Where a connectivity test keeps a host's parameters. The watch uses its endpoints."""
    return f"plan/connectivity/{safe_name(host)}.json"


def total_seconds(playbook: Playbook, minutes: float | None) -> int:
    """Return how long the run watches; 0 if it does not."""
    if minutes and "minutes" in playbook.options:
        return round(minutes * 60)
    return _DEFAULT_S if playbook.watches else 0


def turns(hosts: int, task_vars: Mapping[str, Any]) -> int:
    """In how many turns Ansible gets to all hosts: it works on one host for each fork."""
    return math.ceil(hosts / max(1, int(task_vars.get("ansible_forks") or hosts)))


def seconds_per_host(total_s: int, hosts: int, task_vars: Mapping[str, Any]) -> int:
    """Each host's share of the time. Raises UserError if there are too few forks for a useful share."""
    turn_count = turns(hosts, task_vars)
    if turn_count > 1 and total_s < turn_count * _SHORTEST_TURN_S:
        raise UserError(
            f"{total_s} s is too short to watch {hosts} hosts in {turn_count} turns: raise --forks or midonet_minutes, or use --limit"
        )
    return total_s // turn_count
