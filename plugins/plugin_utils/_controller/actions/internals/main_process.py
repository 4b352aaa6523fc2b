# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Change Ansible's main process while a run lasts, and restore it afterwards. Actions themselves run in workers, which cannot."""

from __future__ import annotations

import contextlib
import multiprocessing
import threading
from collections.abc import Callable

Patch = Callable[[], contextlib.AbstractContextManager[object]]

_installed: set[Patch] = set()
_undo = contextlib.ExitStack()


class BeforeEachTask:
    """A value for an action's BYPASS_HOST_LOOP, which calls a function in the main process and is false.

    A strategy reads that attribute just before it forks the worker for a task.
    """

    def __init__(self, function: Callable[[], None]) -> None:
        self._function = function

    def __bool__(self) -> bool:
        if not multiprocessing.parent_process() and threading.current_thread() is threading.main_thread():
            self._function()
        return False


def install(*patches: Patch) -> None:
    """Enter each of these contexts, unless it is in effect already. Workers that are forked from now on inherit them."""
    for patch in patches:
        if patch not in _installed:
            _undo.enter_context(patch())
            _installed.add(patch)


def restore() -> None:
    """Undo all that install() has done."""
    _undo.close()
    _installed.clear()
