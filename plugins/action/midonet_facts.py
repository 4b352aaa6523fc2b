# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Gather the facts of one host. Documented in plugins/modules/midonet_facts.py."""

from __future__ import annotations

from ..plugin_utils._controller.actions.loader import load_action

ActionModule = load_action("midonet_facts")
