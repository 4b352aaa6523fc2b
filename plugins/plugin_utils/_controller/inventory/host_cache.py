# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Cache the hosts that an API last returned, so that the inventory still works when the API or Keystone is down.

There is one file for each API URL. It contains no credentials.
"""

from __future__ import annotations

import hashlib
import json
import os
import tempfile
import time
from pathlib import Path

import msgspec
from msgspec import Struct

from .hosts import Host


class CachedHosts(Struct, frozen=True):
    """The cached hosts, and the number of seconds since they were saved."""

    hosts: list[Host]
    age_s: float


def state_directory() -> Path:
    """Return the directory for the collection's per-user state, by default ~/.local/state/midonet."""
    return Path(os.environ.get("XDG_STATE_HOME") or Path.home() / ".local" / "state") / "midonet"


def save(api_url: str, hosts: list[Host]) -> None:
    """Save an API's hosts to a cache file that only the user can read.

    The file is replaced atomically, because runs may overlap.

    Raises:
        OSError: The file cannot be written.
    """
    file = _cache_file(api_url)
    file.parent.mkdir(parents=True, exist_ok=True)
    with tempfile.NamedTemporaryFile("w", encoding="utf-8", dir=file.parent, delete=False) as temporary:
        json.dump({"api_url": api_url, "time_s": round(time.time()), "hosts": hosts}, temporary)
    Path(temporary.name).replace(file)


def load(api_url: str) -> CachedHosts | None:
    """Return an API's cached hosts, or None if the cache file is missing or damaged.

    Each host's `alive` is reset to None (unknown), because the saved value is out of date.
    """
    try:
        saved = json.loads(_cache_file(api_url).read_text("utf-8"))
        hosts = msgspec.convert(saved["hosts"], list[Host])
        age_s = max(0, time.time() - saved["time_s"])
        return CachedHosts([{**host, "alive": None} for host in hosts], age_s)
    except (OSError, ValueError, KeyError, TypeError, msgspec.ValidationError):
        return None


def _cache_file(api_url: str) -> Path:
    return state_directory() / "inventory" / f"{hashlib.sha256(api_url.encode()).hexdigest()[:16]}.json"
