# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A callback that repeats the diagnosis after Ansible's recap."""

from __future__ import annotations

DOCUMENTATION = r"""
name: screen
type: aggregate
short_description: Shows the diagnosis again after the recap
version_added: 1.0.0
author:
  - the MidoNet diagnostics authors (!UNKNOWN)
description:
  - The recap of a large fleet pushes the diagnosis off the screen. This callback prints it once more at the very end of a run of
    C(midonet.diagnostics.troubleshoot), C(midonet.diagnostics.smoke) or C(midonet.diagnostics.analyse), with any stdout callback.
  - It reads the file that the run wrote; the verdict and the exit code do not depend on it.
requirements:
  - enabled in the configuration, V(callbacks_enabled=midonet.diagnostics.screen)
"""

from pathlib import Path
from typing import Any

from ansible.plugins.callback import CallbackBase

from ..plugin_utils._controller.actions.requirements import missing_requirements


class CallbackModule(CallbackBase):  # type: ignore[misc]  # Ansible has no types
    """The aggregate callback midonet.diagnostics.screen."""

    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "aggregate"
    CALLBACK_NAME = "midonet.diagnostics.screen"
    CALLBACK_NEEDS_ENABLED = True

    def __init__(self) -> None:
        super().__init__()
        self._screen_file = ""

    def v2_runner_on_ok(self, result: Any) -> None:
        """Remember the path of the diagnosis text when the `plan` action returns it."""
        if missing_requirements():  # older releases of ansible-core pass another kind of result
            return
        data = result.result
        if str(result.task.action).endswith(".plan") and data.get("screen"):
            self._screen_file = str(data["screen"])

    def v2_playbook_on_stats(self, stats: Any) -> None:
        """Print the diagnosis at the end of the playbook, if the run wrote one."""
        if not self._screen_file:
            return
        try:
            text = Path(self._screen_file).read_text("utf-8", "replace")
        except OSError as error:
            text = f"the diagnosis cannot be shown: {error}"
        self._display.display("\n" + text.rstrip("\n"))
