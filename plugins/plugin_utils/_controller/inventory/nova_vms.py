# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Nova's servers as a record keeps them."""

from __future__ import annotations

from typing import TypedDict

from msgspec import Struct


class NovaVm(TypedDict):
    """A server as a record keeps it. The anonymiser knows names by these keys."""

    id: str | None
    name: str | None
    project_id: str | None
    project: str | None
    host: str | None


class NovaState(Struct, frozen=True):
    """What Nova is doing with a server. Texts are empty where Nova has none."""

    status: str = ""  # such as ACTIVE or SHELVED_OFFLOADED
    task: str = ""  # such as spawning or migrating
    fault: str = ""  # why it is in ERROR: free text
    host: str = ""  # Nova's name for it; the old one until a migration ends
    unchanged_s: int | None = None  # since Nova last updated it, by Nova's clock
