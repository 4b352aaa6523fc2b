# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Detect midonet_dry_run. This must work without the packages that options.py needs."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import Any

OPTION = "midonet_dry_run"
UNSUPPORTED = f"{OPTION} only works with the playbooks troubleshoot, smoke, watch and gather, without slices; nothing was run"
PARTIAL = f"{OPTION} is set for only some hosts or plays: pass it with -e"

_OFF = ("false", "no", "never", "none")


def is_set(variables: Mapping[str, Any], template: Callable[[Any], Any]) -> bool:
    """Return whether midonet_dry_run is on for a task's host or its delegate. To be safe, an invalid value counts as on.

    Args:
        template: Evaluates the Jinja expressions in a variable's value.
    """
    delegates = variables.get("ansible_delegated_vars") or {}
    scopes = [variables, *delegates.values()]
    values = (template(scope[OPTION]) for scope in scopes if OPTION in scope)
    return any(str(value).strip().lower() not in _OFF for value in values)
