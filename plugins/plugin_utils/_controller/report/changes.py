# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Choose the recent changes that have to do with a cause. In a cloud that is in use, something has always just changed."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any

from .types import RecentChange


def changes_touching(causes: Iterable[Mapping[str, Any]], changes: Iterable[RecentChange]) -> list[RecentChange]:
    """The changes to objects that a cause is about, or that its fix would change. The VMs that it affects do not count."""
    findings = [finding for cause in causes for finding in cause["findings"]]
    text = "\n".join(f"{finding['subject']['key']} {finding['message']} {finding['remedy']}" for finding in findings)
    return [change for change in changes if _is_named(change, text)]


def _is_named(change: RecentChange, text: str) -> bool:
    """A name alone would not do: every project has a security group "default"."""
    return change["id"] in text or change["text"] in text
