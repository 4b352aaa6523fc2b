# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Print the counts of one layer's findings. Documented in plugins/modules/check.py."""

from __future__ import annotations

from ..plugin_utils._controller.actions.base import load_action

ActionModule = load_action("check", BYPASS_HOST_LOOP=True)
