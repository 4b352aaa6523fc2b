# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The commands of all roles, loaded once."""

from __future__ import annotations

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.commands import load_commands

from tests.support import ROOT

COMMANDS = {command.id: command for command in load_commands(sorted(ROOT.glob("roles/*/commands.yml")))}
