# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Begin a run, or plan its next step. Documented in plugins/modules/plan.py."""

from __future__ import annotations

from ..plugin_utils._controller.actions.loader import load_action

ActionModule = load_action("plan")
