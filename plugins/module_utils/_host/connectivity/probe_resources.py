# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Recognise the temporary resources of a connectivity test, so that other checks do not mistake them for part of the cloud.

The programs in roles/connectivity/files create these resources.
"""

from __future__ import annotations

import re

ID_PREFIX = "d1a67e57-"

_ID = re.compile(ID_PREFIX + r"[0-9a-f]{4}-4[0-9a-f]{3}-8000-[1-7][0ab][0-9]{10}")
_INTERFACE = re.compile(r"mdt[0-9a-f]{7}[abx]")


def has_test_id(text: str) -> bool:
    """Return whether the text contains the UUID of an object that a connectivity test created."""
    return _ID.search(text) is not None


def is_test_interface(name: str) -> bool:
    """Return whether an interface name, such as "mdt1a2b3c4a", belongs to an endpoint of a connectivity test."""
    return name.startswith("mdt") and _INTERFACE.fullmatch(name) is not None
