# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The hosts that an API gave last, for when it or Keystone is down. There is one file for each URL, without any credential."""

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
    hosts: list[Host]
    age_s: float


def state_directory() -> Path:
    """Where the collection keeps things for this user."""
    return Path(os.environ.get("XDG_STATE_HOME") or Path.home() / ".local" / "state") / "midonet"


def save(api_url: str, hosts: list[Host]) -> None:
    """Replace the file in one step, because runs may overlap. Only its owner can read it. Raises OSError."""
    file = _file(api_url)
    file.parent.mkdir(parents=True, exist_ok=True)
    with tempfile.NamedTemporaryFile("w", encoding="utf-8", dir=file.parent, delete=False) as new:
        json.dump({"api_url": api_url, "time_s": round(time.time()), "hosts": hosts}, new)
    Path(new.name).replace(file)


def load(api_url: str) -> CachedHosts | None:
    """The saved hosts, with `alive` reset to unknown; None if nothing was saved, or the file is damaged."""
    try:
        saved = json.loads(_file(api_url).read_text("utf-8"))
        hosts = msgspec.convert(saved["hosts"], list[Host])
        return CachedHosts([{**host, "alive": None} for host in hosts], max(0, time.time() - saved["time_s"]))
    except (OSError, ValueError, KeyError, TypeError, msgspec.ValidationError):
        return None


def _file(api_url: str) -> Path:
    return state_directory() / "inventory" / f"{hashlib.sha256(api_url.encode()).hexdigest()[:16]}.json"
