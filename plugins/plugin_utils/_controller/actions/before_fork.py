# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Do in Ansible's main process what every worker would otherwise repeat. An action calls this when it is imported."""

from __future__ import annotations

import contextlib
import fnmatch
import gc

from ....module_utils._host.collector import sources
from ..run import loaders
from ..run.errors import UserError


def fill_caches() -> None:
    """Load the commands and the collector. A task reports any error when it needs them."""
    with contextlib.suppress(UserError):
        for command in loaders.commands():
            for pattern in (*(command.settings or ()), *(command.arguments or ())):
                fnmatch.fnmatchcase("", pattern)  # compiles it
    sources.sections()
    gc.freeze()  # otherwise garbage collection in a worker would copy the pages that it shares with its parent
